/**
 * A trial in which the proxy holds a request or a response while something else happens, such as a seek or an
 * election. The client must not act on the outdated message.
 *
 * Units   real milliseconds.
 */
import type { Message } from '../proxy/hold.ts';
import type { Event } from './events.ts';
import type { Role } from './roles.ts';
import { type Trial, untilMet } from './trial.ts';

/**
 * The client gets this long to act on the event, and again on the late message. It need not react visibly to
 * either.
 */
const reactionMs = 300;

/** Defines the trial with only the event, which shows whether a failure needs the late message. */
const eventAlone = (event: Event): Trial => ({
  part: event.name,
  label: event.name,
  mayExpire: false,
  async run(setup) {
    const { whileHeld, afterwards } = await event.prepare(setup);
    await whileHeld();
    await setup.context.client.sleep(reactionMs);
    await afterwards?.();
    await setup.application.work();
    return { hasSentRequest: true, hasMetFault: true };
  },
});

/** Defines the trial in which a message is held while an event happens. */
export const lateTrial = (role: Role, message: Message, event: Event): Trial => ({
  part: event.name,
  label: `late ${message.replace('-', ' ')} while ${event.name}`,
  mayExpire: true,
  simpler: eventAlone(event),
  async run(setup, prompt) {
    const { client, proxy, subject } = setup.context;
    const { whileHeld, afterwards } = await event.prepare(setup);
    const hold = proxy.hold(message);
    await prompt();
    const happen = async (): Promise<boolean> => {
      await untilMet(subject, () => hold.isReached);
      const isHeld = hold.isReached;
      const hasHappened = (await whileHeld()) !== false;
      await client.sleep(reactionMs);
      hold.release();
      return isHeld && hasHappened;
    };
    // A producer's work waits for the held message, so it runs alongside the event. A consumer only needs
    // records.
    if (role.name === 'consumer') await setup.topic.write(3);
    const [hasMetFault] = await Promise.all([happen(), role.name !== 'consumer' && setup.application.work()]);
    await client.sleep(reactionMs);
    await afterwards?.();
    return { hasSentRequest: hold.isReached, hasMetFault };
  },
});

/**
 * A user to whom everything is denied, and who tries to change the cluster all the time. An administrator
 * looks for its traces.
 *
 * Shape   the nodes of such a run allow everything that no ACL covers, so a node that lacks the Deny for a
 *         moment lets the user in: while it starts, after a snapshot, or during a migration. All other
 *         clients and the nodes are `User:ANONYMOUS`, a super user.
 * Errors  a `Violation` for a request that succeeds, and for a change that a refused request has made.
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { AUTHORIZER_CLASSES } from '../../core/config/authorizer-settings.ts';
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import { SIM_HOST, simPort } from '../../hosts/sim/sim-node.ts';
import type { Channel, PeerApi } from '../../network/channels/channel.ts';
import { Channels } from '../../network/channels/channels.ts';
import { isDisconnected } from '../../network/channels/disconnected.ts';
import { plainClient } from '../../security/authentication/mechanisms/plain.ts';
import { Violation } from '../violation.ts';
import { LASTING_TOPIC } from './client.ts';
import { DENIALS, EVERY_ACL, INTRUDER, type Intrusion, intrusions, traceIn } from './intrusions.ts';
import { type Script, ScriptedClient } from './scripted-client.ts';

const LISTENER = 'SASL_PLAINTEXT';
const PASSWORD = 'password';
const MOST_PAUSE_MS = 100;
const RETRY_MS = 100;

/** The settings of all nodes in a run with this client. */
export const SETTINGS_WITH_INTRUDER = {
  listeners: `PLAINTEXT://:0,${LISTENER}://:0`,
  'sasl.enabled.mechanisms': 'PLAIN',
  'listener.name.sasl_plaintext.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required user_${INTRUDER}="${PASSWORD}";`,
  'authorizer.class.name': AUTHORIZER_CLASSES.kraft,
  'super.users': 'User:ANONYMOUS',
  'allow.everyone.if.no.acl.found': 'true',
};

const login = {
  mechanism: 'PLAIN',
  begin: () => plainClient(INTRUDER, PASSWORD),
  failed(reason: string): void {
    throw new Violation(`a correct login has failed: ${reason}`);
  },
};

export class Intruder extends ScriptedClient {
  /** Its connections log in. Those of `call` are the administrator's. */
  readonly channels = new Channels(this.context.ports.network, { toBrokers: { login }, toControllers: {} });
  readonly #byBroker = new Map<number, Channel>();

  /** @requirement ACL-017 ACL-026 */
  protected *run(): Script {
    yield* this.#denyEverything();
    while (!this.isFinishing) {
      const intrusion = this.pick('intrusion', intrusions)!;
      const broker = yield* this.#brokerFor(intrusion);
      const partition = this.partitions.find(({ topic }) => topic === LASTING_TOPIC)?.partition ?? 0;
      const errorCode = yield* intrusion.attempt(
        (...request) => this.#asIntruder(broker, ...request),
        partition,
      );
      if (errorCode === errorCodes.NONE)
        throw new Violation(`broker ${broker} has allowed ${intrusion.name} to a user with a Deny`);
      if (errorCode !== undefined) this.context.counts.refusals++;
      yield* this.refresh(1 + this.draw('pause', MOST_PAUSE_MS));
      const hasTrace =
        intrusion.hasTrace !== undefined &&
        (yield* intrusion.hasTrace((...request) => this.call(broker, ...request), partition));
      const trace = hasTrace ? intrusion.name : traceIn(this.context.image());
      if (trace !== undefined) throw new Violation(`a refused ${trace} has changed the cluster`);
    }
  }

  /** Ends when every broker has listed the ACLs once. None may forget them afterwards. */
  *#denyEverything(): Script {
    for (let broker = 1; broker <= this.context.brokers;) {
      const listed = yield* this.call(broker, 'DescribeAcls', 2, EVERY_ACL);
      if (listed?.resources.length === DENIALS.length) broker++;
      else {
        yield* this.call(this.anyBroker(), 'CreateAcls', 2, { creations: DENIALS });
        yield* this.pause(RETRY_MS);
      }
    }
  }

  /** The broker that would carry out the request. */
  *#brokerFor({ goesTo }: Intrusion): Script<number> {
    if (goesTo === 'group' || goesTo === 'transaction') return yield* this.coordinatorOf(goesTo, INTRUDER);
    const leader = this.partitions.find(({ topic }) => topic === LASTING_TOPIC)?.leader ?? -1;
    return goesTo === 'leader' && leader > 0 ? leader : this.anyAdministrator();
  }

  *#asIntruder<Name extends PeerApi>(
    broker: number,
    name: Name,
    version: number,
    body: Draft<Messages[`${Name}Request`]>,
  ): Script<Messages[`${Name}Response`] | undefined> {
    let answer: Messages[`${Name}Response`] | undefined;
    this.wakeAtMs = undefined;
    this.#channelTo(broker).send(name, version, body, (reply, now) => {
      answer = isDisconnected(reply) ? undefined : reply;
      this.act(now);
    });
    yield;
    return answer;
  }

  #channelTo(broker: number): Channel {
    const address = { host: SIM_HOST, port: simPort(broker), listenerName: LISTENER };
    const channel =
      this.#byBroker.get(broker) ??
      this.channels.open({
        clientId: this.name,
        address: () => address,
        requestTimeoutMs: 2_000,
        backoffMs: { first: 1, most: 20 },
      });
    this.#byBroker.set(broker, channel);
    return channel;
  }
}

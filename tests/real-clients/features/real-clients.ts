/** Runs an application of a real client on a session, behind a relay. */
import { runApplication } from '../../../cli/real-clients/applications.ts';
import { type Command, commandOf } from '../../../cli/real-clients/libraries.ts';
import { KafkaClient } from '../../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../../conformance/driver/client/transcript.ts';
import type { Session } from '../../../conformance/driver/subject/session.ts';
import type { ClientFeature } from '../../../conformance/testkit/emulated-clients/client-features.ts';
import type { ClientKey, KnownClient } from '../../../conformance/testkit/emulated-clients/clients.ts';
import { withRelay } from './relay.ts';

const commands = new Map<ClientKey, Command>();
let tries = 0;

/** Why the application fails on a new topic, or `undefined`. */
export async function tryAt(
  session: Session,
  facts: KnownClient,
  feature: ClientFeature,
  server: string,
): Promise<string | undefined> {
  const command = commands.get(facts.key) ?? commandOf(facts.key);
  commands.set(facts.key, command);
  const client = new KafkaClient(session, new Transcript());
  return await runApplication(client, { facts, command, feature, server, topic: `ktck-real-${++tries}` })
    .then(
      () => undefined,
      (error: Error) => error.message,
    )
    .finally(() => client.dispose());
}

/** The same, while the client talks to `subject`, which may be a layer around that of the session. */
export const tryOnNewTopic = (
  session: Session,
  facts: KnownClient,
  feature: ClientFeature,
  subject = session.subject,
): Promise<string | undefined> =>
  withRelay({ ...session, subject }, { repeatsProduce: feature === 'idempotence' }, (server) =>
    tryAt(session, facts, feature, server),
  );

/**
 * Defines the cases of `ktck smoke --real-clients`. By default `ktck smoke` emulates the requests of each
 * client library, with one case for each feature, such as groups. These cases run the real library instead,
 * if it can be installed.
 *
 * Shape   if a real application fails, the emulated one runs too: it can name a missing version or the
 *         request that fails.
 */
import { isPermitted } from '../../adapters/tcp/tcp-address.ts';
import type { CaseContext, CaseDefinition } from '../../conformance/case.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import {
  clientFeatureCase,
  expectUnbroken,
} from '../../conformance/testkit/emulated-clients/client-feature-case.ts';
import {
  type ClientFeature,
  clientFeatures,
  featureCases,
  realLibrary,
} from '../../conformance/testkit/emulated-clients/client-features.ts';
import {
  type ClientKey,
  type KnownClient,
  knownClients,
} from '../../conformance/testkit/emulated-clients/clients.ts';
import { Broken, Emulator } from '../../conformance/testkit/emulated-clients/emulator.ts';
import { runFeature } from '../../conformance/testkit/emulated-clients/features.ts';
import { advertisedHosts } from './advertised-hosts.ts';
import { runApplication } from './applications.ts';
import { type Command, commandOf } from './libraries.ts';

/** Installs what the toolchains of this machine allow, and notes what the other libraries need. */
export function installLibraries(note: (line: string) => void): Map<ClientKey, Command> {
  const commands = new Map<ClientKey, Command>();
  for (const { key, name } of knownClients)
    try {
      commands.set(key, commandOf(key, note));
    } catch (error) {
      const { message } = error as Error;
      note(
        `${name} is only emulated: ${error instanceof SubjectUnavailable ? message : `its installation failed: ${message}`}`,
      );
    }
  return commands;
}

/** Runs one application with a real library, and throws `Broken` if it fails. */
async function runReal(
  context: CaseContext,
  facts: KnownClient,
  feature: ClientFeature,
  command: Command,
): Promise<void> {
  const { client, topicName } = context;
  const emulator = new Emulator(facts, client);
  // The admin application creates further topics. Asking for their names registers them for the cleanup.
  for (const suffix of ['new', 'emulated-new']) if (feature === 'admin') topicName(suffix);
  const { brokers } = await client.call('Metadata', client.version('Metadata', 9), { topics: [] });
  const server = brokers.map(({ host, port }) => `${host.includes(':') ? `[${host}]` : host}:${port}`)[0];
  if (server === undefined) throw new Broken('Metadata lists no broker', 'META-017');
  try {
    await runApplication(client, { facts, command, feature, server, topic: topicName() });
  } catch (real) {
    if (real instanceof Broken && real.requirement) throw real;
    await runFeature(emulator, feature, topicName('emulated')).catch((emulated: unknown) => {
      if (!(emulated instanceof Broken) || (!emulated.facts.lacks && !(real instanceof Broken))) return;
      if (emulated.facts.lacks) throw emulated;
      const message = `${(real as Broken).message}. In the emulation ${emulated.message}`;
      throw new Broken(message, emulated.requirement, emulated.facts);
    });
    throw real;
  }
  if (feature !== 'groups') return;
  // The follower's SyncGroup may arrive before or after the leader's. Real members race, and so show only one
  // order. So the emulation runs too, but only its check of the assignments (GRP-015) counts.
  await runFeature(emulator, feature, topicName('emulated')).catch((emulated: unknown) => {
    if (!(emulated instanceof Broken) || emulated.requirement === 'GRP-015') throw emulated;
  });
}

/**
 * Defines a case for each feature that runs the real libraries for which there is a command. It starts none
 * if the broker would send it to a host that is not allowed.
 */
export const realCases = (
  commands: ReadonlyMap<ClientKey, Command>,
  allowRemote: readonly string[],
): CaseDefinition[] =>
  clientFeatures.map((feature) => {
    const emulated = clientFeatureCase(feature);
    const run = async (context: CaseContext): Promise<void> => {
      const facts = knownClients.find(({ key }) => key === context.axis.client)!;
      const command = commands.get(facts.key);
      if (!command) return await emulated.run(context);
      const hosts = await advertisedHosts(context, feature, context.topicName());
      const remote = hosts.find((host) => !isPermitted(host, allowRemote));
      if (remote !== undefined)
        context.untestable(
          `the broker advertises ${remote}, which is not on this machine: to let the library connect to it, add --allow-remote ${remote}`,
        );

      context.evidence(realLibrary);
      await expectUnbroken(context, featureCases[feature].requirement, () =>
        runReal(context, facts, feature, command),
      );
    };
    return { ...emulated, run };
  });

/** Starts or reaches the two subjects of `ktck compare`. */

import { knownRelease } from '../../conformance/driver/subject/ranges.ts';
import type { Session } from '../../conformance/driver/subject/session.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { needsProbe, VersionProbe } from '../../conformance/runner/execution/version-probe.ts';
import type { MachineWatch } from '../run/machine-watch.ts';
import { claimsOf } from '../run/run-subject.ts';
import { type Choice, chosenAdapter, ofBroker } from '../subjects/chosen-adapter.ts';
import { withSubject } from '../subjects/own-subject.ts';
import { choiceOf } from '../subjects/subject-flags.ts';

export interface SubjectFlags {
  readonly seed: number;
  readonly brokers?: number;
  readonly timeoutScale?: number;
  readonly commandConfig?: string;
  readonly secondCommandConfig?: string;
  readonly connectTo?: Choice['connectTo'];
  readonly secondConnectTo?: Choice['connectTo'];
  readonly allowRemote: string[];
  progress(line: string): void;
}

/** The two running subjects of a comparison. */
export interface Pair {
  readonly sessions: readonly [Session, Session];
  /** The addresses of the two subjects, as the user would type them. */
  readonly names: readonly [string, string];
  /** For each subject, the watch that notices a full disk on this machine. */
  readonly machines: readonly MachineWatch[];
}

/** Turns off the delays of Apache Kafka that change no response, and would take most of the time. */
const withoutDelays = {
  'group.initial.rebalance.delay.ms': '0',
  'group.coordinator.append.linger.ms': '0',
  'controller.quorum.append.linger.ms': '0',
};

/**
 * Starts both subjects, runs `work` on them, and stops them. Without a second subject it is the reference,
 * with the release, mode and number of brokers of the first.
 */
export async function withPair(
  first: string,
  second: string | undefined,
  flags: SubjectFlags,
  work: (pair: Pair) => Promise<void>,
): Promise<void> {
  await withSession(first, flags.commandConfig, flags, async (one, firstMachine) => {
    const named = second ?? `builtin:reference${one.zookeeper === undefined ? '' : '?mode=zk'}`;
    const likeFirst = named.startsWith('builtin:reference') && {
      release: knownRelease(one.release),
      brokers: one.nodes.length,
    };
    await withSession(
      named,
      flags.secondCommandConfig,
      { ...flags, ...likeFirst, connectTo: flags.secondConnectTo },
      async (other, secondMachine) => {
        await work({
          sessions: [one, other],
          names: [first, named],
          machines: [firstMachine, secondMachine],
        });
      },
    );
  });
}

/** Starts one subject, runs `work` on its session, and stops it. */
async function withSession(
  named: string,
  commandConfig: string | undefined,
  {
    seed,
    brokers = 1,
    timeoutScale = 1,
    allowRemote,
    connectTo,
    progress,
    ...wanted
  }: SubjectFlags & { readonly release?: string },
  work: (session: Session, machine: MachineWatch) => Promise<void>,
): Promise<void> {
  const choice = choiceOf(named, { connectTo, ...(commandConfig !== undefined && { commandConfig }) });
  const { address, adapter } = await chosenAdapter(choice);
  const { release = claimsOf({ address, ...choice.described?.file.claims }).release } = wanted;
  const found = (line: string): void => progress(`${named}: ${line}`);
  const probe = needsProbe(address) ? new VersionProbe({ found }) : undefined;
  const config = address.startsWith('apache-kafka@') ? withoutDelays : {};
  const start = async (subject: Subject): Promise<Session> =>
    await startCluster(subject, {
      config,
      brokers,
      release,
      timeoutScale,
      probe,
      secured: subject.capabilities.has('acls'),
    });
  await withSubject(
    { address, adapter: ofBroker(adapter), allowRemote, release, seed, timeoutScale, progress },
    async (subject, _release, machine) => await work(await start(subject), machine),
  );
}

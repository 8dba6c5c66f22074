/**
 * Starts the cluster of a soak, with settings that make faults take effect soon.
 *
 * Errors  `SubjectUnavailable` if the subject is simulated, lacks an API or does not start.
 */

import { type Subject, SubjectUnavailable } from '../driver/subject/operations.ts';
import type { Session } from '../driver/subject/session.ts';
import { startCluster } from '../runner/execution/cluster-host.ts';
import { unservedLines, VersionProbe } from '../runner/execution/version-probe.ts';

export interface StartOptions {
  readonly brokers: number;
  readonly release: string;
  /** More configurations of the brokers. */
  readonly config?: Readonly<Record<string, string>>;
  readonly timeoutScale?: number;
  readonly progress: (line: string) => void;
}

const neededApis = ['CreateTopics', 'Produce', 'Fetch'];
const brokerConfig = {
  // Followers that are cut off leave the ISR soon, so that writes go on without them.
  'replica.lag.time.max.ms': '4000',
  'unclean.leader.election.enable': 'false',
  // Leaders return to their own broker after a restart, which adds elections.
  'leader.imbalance.check.interval.seconds': '10',
};

export const canRestart = ({ capabilities, refusesRestart }: Subject): boolean =>
  capabilities.has('lifecycle') && !refusesRestart;

export async function startForSoak(
  subject: Subject,
  { brokers, release, config, timeoutScale, progress }: StartOptions,
): Promise<Session> {
  const refuse = (why: string): Error =>
    new SubjectUnavailable(`${subject.name} cannot be used for a soak test: ${why}.`);
  if (subject.clock === 'virtual')
    throw refuse('it has a simulated clock. Use reference-process, or ktck sim');
  if (subject.capabilities.has('lifecycle')) progress('Starting the cluster …');
  const taken = Object.entries(brokerConfig).filter(
    ([name]) => subject.capabilities.has('config') && subject.configFault?.(name) === undefined,
  );
  const session = await startCluster(subject, {
    config: { ...Object.fromEntries(taken), ...config },
    brokers: subject.capabilities.has('nodes') ? brokers : 1,
    release,
    timeoutScale,
    probe: new VersionProbe(),
  });
  for (const line of unservedLines(session)) progress(line);
  const lacking = neededApis.filter((api) => session.common(api) === undefined);
  if (lacking.length > 0) throw refuse(`it does not offer ${lacking.join(', ')}`);
  const { length } = session.nodes;
  if (length !== brokers) progress(`The cluster has ${length} ${length === 1 ? 'broker' : 'brokers'}.`);
  return session;
}

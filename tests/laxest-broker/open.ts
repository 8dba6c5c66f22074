/** Opens the reference with freedoms, in the simulator or as processes. */
import { withLimitedListeners } from '../../adapters/reference/limited-listeners.ts';
import { openMutant } from '../../adapters/reference/mutant-adapter.ts';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import type { Session } from '../../conformance/driver/subject/session.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { Limitation } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import type { SourceChange } from '../../conformance/mutants/source/format.ts';
import { changesOf } from '../../conformance/mutants/source/replace-when-loaded.ts';
import { type ClusterRequest, startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { at } from '../real-clients/features/generated-brokers.ts';
import { withSubject } from '../real-clients/features/young-brokers.ts';
import { announcingOthers } from '../support/announcing-others.ts';
import { mutantEnvironment } from '../support/mutant-processes.ts';
import type { Freedom } from './freedom.ts';

const limitationsIn = (freedoms: readonly Freedom[]): Limitation[] =>
  freedoms.flatMap(({ limitation }) => limitation ?? []);

/** All changes of the source as one, or `undefined` if there is none. */
function changeIn(freedoms: readonly Freedom[]): SourceChange | undefined {
  const [first, ...also] = freedoms
    .flatMap(({ change }) => (change ? changesOf(change) : []))
    .map(({ file, from, to }) => ({ file, from, to }));
  return first && { ...first, also };
}

/** Opens the simulated reference with these freedoms, of which one at least must change the source. */
export async function openSimulatedWith(freedoms: readonly Freedom[], seed: number): Promise<Subject> {
  const inner = await openMutant({ id: 'laxest', ...changeIn(freedoms)! }, 'builtin:mutant', seed);
  return withLimitations(inner, limitationsIn(freedoms));
}

/** The processes that `start` launches load the reference with this change. */
async function withChangedSource<Result>(
  change: SourceChange | undefined,
  start: () => Promise<Result>,
): Promise<Result> {
  const { NODE_OPTIONS = '' } = process.env;
  if (change) process.env.NODE_OPTIONS = `${NODE_OPTIONS} ${mutantEnvironment(change).NODE_OPTIONS}`;
  try {
    return await start();
  } finally {
    process.env.NODE_OPTIONS = NODE_OPTIONS;
  }
}

/** Starts brokers with these freedoms as processes, and stops them after `use`. */
export async function withBrokers<Result>(
  freedoms: readonly Freedom[],
  { brokers, config }: Pick<ClusterRequest, 'brokers' | 'config'>,
  use: (session: Session) => Promise<Result>,
): Promise<Result> {
  const nodes: NodeAddress[] = [];
  const limitations = limitationsIn(freedoms);
  if (limitations.some(({ forwards }) => forwards)) limitations.push(announcingOthers(nodes));
  return await withSubject(at('reference-process'), async (inner) => {
    const subject = withLimitedListeners(inner, limitations, brokers);
    try {
      const start = () => startCluster(subject, { config, brokers, release: newestRelease });
      const session = await withChangedSource(changeIn(freedoms), start);
      nodes.push(...session.nodes);
      return await use(session);
    } finally {
      await subject.stop();
    }
  });
}

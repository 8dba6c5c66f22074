/** A thread of `npm start`: runs one shard of the cases on the reference, and tells the main thread how far it is. */
import { parentPort, workerData } from 'node:worker_threads';
import { resolveSourcesQuickly } from '../adapters/common/resolve-sources.ts';
import { Tally } from '../conformance/reports/tally.ts';
import { Progress } from '../conformance/reports/terminal.ts';
import type { CaseResult } from '../conformance/result.ts';
import { type Durations, recordedDurations } from '../conformance/runner/durations.ts';
import type { Shard } from '../conformance/runner/scheduling/shards.ts';

export interface ShardOrder {
  readonly shard: Shard;
  readonly out: string;
}

export type ShardNews =
  | { readonly planned: Parameters<Tally['plan']> }
  | { readonly started: string }
  | { readonly ended: string }
  | { readonly judged: CaseResult }
  | { readonly note: string };

const tell = (news: ShardNews): void => parentPort!.postMessage(news);

class ForwardedTally extends Tally {
  override plan = (...planned: Parameters<Tally['plan']>): void => tell({ planned });
  override ended = (ended: string): void => tell({ ended });
}

class ForwardedProgress extends Progress {
  override readonly tally = new ForwardedTally();
  override started = (started: string): void => tell({ started });
  override judged = (judged: CaseResult): void => tell({ judged });
  override note = (note: string): void => tell({ note });
}

/** Rough times in the simulator, where waits take no time and only long workloads stand out. */
const durations: Durations = {
  nodeMs: 20,
  of(caseId) {
    if (caseId === 'properties/mixed-with-faults') return 3_000;
    return caseId.includes('situations') ? 1_500 : 40;
  },
};

/** A case that takes so long on real processes runs with the first value of each axis. */
const longMs = 10_000;

const interruption = new AbortController();
parentPort!.once('message', () => interruption.abort()).unref();
resolveSourcesQuickly();
const { runSubject } = await import('../cli/run/run-subject.ts');
await runSubject({
  ...(workerData as ShardOrder),
  address: 'builtin:reference',
  selection: { select: [], skip: [], reqs: [], levels: [] },
  durations,
  progress: new ForwardedProgress({ write: () => undefined, isTTY: false, colour: false, columns: 0 }),
  briefly: (caseId) => recordedDurations.of(caseId) >= longMs,
  hasShortForms: true,
  signal: interruption.signal,
  argv: ['run', 'builtin:reference'],
});

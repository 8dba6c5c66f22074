/**
 * Runs destructive cases in rounds with shared faults (shared-faults.ts).
 *
 * Shape   only a pass counts there, and a refusal before the first fault. Any other case runs again, alone on a new cluster.
 * Units   real milliseconds.
 */
import type { ClusterHost } from './cluster-host.ts';
import { isCrowded } from './crowded.ts';
import type { CaseResult } from './result.ts';
import type { RunRecord } from './run-record.ts';
import { FaultRound, type Participant } from './shared-faults.ts';

/** How long cases wait at a fault for the others. */
const barrierMs = 45_000;
/** How often a case begins in one round. A preparation takes much less time than a failover. */
const mostTries = 4;

export interface RoundParts<Case> {
  readonly host: ClusterHost;
  readonly record: RunRecord;
  /** The most cases of a round. */
  readonly size: number;
  runInRound(planned: Case, participant: Participant): Promise<CaseResult>;
  /** Also records the result. */
  runAlone(planned: Case, hasFailed: boolean): Promise<void>;
  leaveOut(planned: readonly Case[], why: string): void;
}

export async function runInRounds<Case>(planned: readonly Case[], parts: RoundParts<Case>): Promise<void> {
  const { host, record, size } = parts;
  const queue = [...planned];
  const doubtful: Case[] = [];
  let why: string | undefined;
  while (queue.length > 1 && why === undefined && record.mayGoOn()) {
    const round = new FaultRound(host.subject, host.session.deadlines.scaled(barrierMs));
    const { dismissed, failed } = await runRound(round, queue.splice(0, size), parts);
    queue.push(...dismissed);
    doubtful.push(...failed);
    if (queue.length > 0 && failed.length > 0) why = await host.replace();
    else if (queue.length > 0 && !round.isRepaired) why = await host.renew();
  }
  if (queue.length === 1 && why === undefined) await parts.runAlone(queue.pop()!, false);
  for (const each of doubtful) {
    if (!record.mayGoOn()) return;
    why ??= await host.replace();
    if (why === undefined) await parts.runAlone(each, true);
    else queue.push(each);
  }
  if (why !== undefined) parts.leaveOut(queue, why);
}

/** Records the results that count, and returns the other cases. */
async function runRound<Case>(
  round: FaultRound,
  cases: readonly Case[],
  { record, runInRound }: RoundParts<Case>,
): Promise<Record<'dismissed' | 'failed', Case[]>> {
  const [dismissed, failed]: [Case[], Case[]] = [[], []];
  const participants = cases.map(() => round.join());
  const run = async (planned: Case, participant: Participant, tries = 1): Promise<void> => {
    const result = await runInRound(planned, participant);
    const next = participant.mayRejoin && tries < mostTries ? round.join() : undefined;
    round.leave(participant);
    if (next) return await run(planned, next, tries + 1);
    const isUnaffected = !participant.hasMetFault && isRefusal(result);
    if (participant.isDismissed) dismissed.push(planned);
    else if (result.verdict === 'pass' || isUnaffected) record.keep(result);
    else failed.push(planned);
  };
  await Promise.all(cases.map(async (planned, at) => await run(planned, participants[at]!)));
  return { dismissed, failed };
}

const isRefusal = (result: CaseResult): boolean =>
  result.verdict === 'inapplicable' || (result.verdict === 'untestable' && !isCrowded(result));

/**
 * Runs a case on the reference again and again, and gives another of its requests one retriable error each
 * time.
 */
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import { chanceOf } from '../../conformance/driver/chance.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { withChangedMessages } from '../../conformance/mutants/messages/changed-messages.ts';
import { retriableErrors } from '../../conformance/mutants/messages/disturbed-subject.ts';
import type { Limitation } from '../../conformance/mutants/messages/limitation.ts';
import {
  type ErrorName,
  errorsIn,
  refusal,
} from '../../conformance/other-subjects/client-cases/proxy/answers.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { seed, simRun } from '../support/sim-run.ts';

const claims: Claims = { profiles: ['protocol'], release: newestRelease };

/** The errors of requests that the broker does not carry out. */
const refusals: Partial<Record<ErrorName, readonly string[]>> = {
  NOT_LEADER_OR_FOLLOWER: ['Produce', 'DeleteRecords', 'OffsetForLeaderEpoch'],
  COORDINATOR_LOAD_IN_PROGRESS: [
    ...['JoinGroup', 'SyncGroup', 'Heartbeat', 'LeaveGroup', 'ConsumerGroupHeartbeat', 'ListGroups'],
    ...['InitProducerId', 'AddPartitionsToTxn', 'AddOffsetsToTxn', 'TxnOffsetCommit', 'EndTxn'],
    ...['OffsetCommit', 'OffsetFetch', 'OffsetDelete', 'ListTransactions'],
  ],
};
const sameForm: Readonly<Record<string, string>> = {
  DeleteRecords: 'ListOffsets',
  TxnOffsetCommit: 'OffsetCommit',
};

/** Asks `isDue` wherever a request can get an error. */
function limitationsWith(isDue: (api: string) => boolean): Limitation[] {
  const withoutEffect = Object.entries(refusals).map(
    ([error, apis]): Limitation => ({
      apis,
      answer: ({ api, version, body: request }) =>
        isDue(api) ? refusal({ api: sameForm[api] ?? api, version, request }, error as ErrorName) : undefined,
    }),
  );
  const withEffect = Object.entries(retriableErrors)
    .filter(([api]) => api !== 'OffsetFetch')
    .map(
      ([api, refuse]): Limitation => ({
        apis: [api],
        // A fetch session would remember that it has returned the records.
        response: (body) =>
          !body.sessionId && errorsIn(body).length === 0 && isDue(api) ? refuse(body) : body,
      }),
    );
  return [...withoutEffect, ...withEffect];
}

/**
 * The first attempt with each error, or for `most` drawn ones. The parameter `error` has its number and its
 * API.
 */
export async function withEachError(definition: CaseDefinition, most: number): Promise<CaseResult[]> {
  const pending = new Set<unknown>();
  let current: { readonly error: unknown; readonly seen: string[] } | undefined;
  let seen: string[] = [];

  const isDue = (api: string): boolean => {
    const name = `${current?.seen.length}-${api}`;
    current?.seen.push(name);
    return name === current?.error && pending.delete(name);
  };
  const run: CaseDefinition['run'] = async (context) => {
    seen = [];
    current = { error: context.axis.error, seen };
    await definition.run(context).finally(() => {
      current = undefined;
    });
  };
  const resultsWith = async (error: readonly string[]): Promise<CaseResult[]> => {
    const subject = withChangedMessages(await openSimulated(claims), limitationsWith(isDue));
    const disturbed = { ...definition, axes: { ...definition.axes, error }, run };
    return [...(await simRun(subject, [disturbed], {}, { claims, skipsRestarts: true })).results];
  };

  // The second run sends no requests that only a new cluster needs.
  const plain = await resultsWith(definition.destructive ? ['none'] : ['first', 'none']);
  if (plain.some(({ verdict }) => verdict !== 'pass') || seen.length === 0) return [];

  const draw = chanceOf(seed, definition.id);
  const errors = [...seen];
  while (errors.length > most) errors.splice(draw(errors.length), 1);
  for (const error of errors) pending.add(error);

  const results = await resultsWith(definition.destructive ? errors : ['first', ...errors]);
  return results.filter(({ axes }) => axes.error !== 'first' && !pending.has(axes.error));
}

/**
 * Every response in every case is checked for wrong fields (response-checks.ts), so that a report can name
 * such a field as the cause when the case fails later. These are the types that those checks share.
 */

import type { WithClause } from '../../../spec/requirements/clauses.ts';
import type { Trigger } from '../../../spec/requirements/define.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import type { Consequence } from '../checks/meaning.ts';
import { asList } from '../client/destinations.ts';
import type { TranscriptFrame } from '../client/transcript.ts';

export interface SentRequest {
  readonly api: string;
  readonly version: number;
  readonly body: Tree;
  readonly sent: TranscriptFrame;
}

export interface Exchange extends SentRequest {
  readonly response: Tree;
  readonly received: TranscriptFrame;
}

/**
 * Which later failures of a case a wrong value can explain: also those about records and offsets (`data`),
 * only others (`state`), or only checks of this value (`value`). With `log` the log itself contradicts an
 * acknowledgement, which explains whatever is seen of it later.
 */
export type Reach = 'log' | 'data' | 'state' | 'value';

/**
 * The common fields of a finding that the log contradicts an acknowledgement. Reports recognise it by `key`.
 */
export const wrongLog = {
  reach: 'log',
  key: 'wrong-log',
  consequence: 'records',
  trigger: 'ordinary',
} as const;

/** The `field` of a response that has unread bytes. */
export const endOfResponse = 'the end';

export interface WrongResponse {
  readonly exchange: Pick<Exchange, 'api' | 'sent' | 'received'>;
  readonly rule: WithClause<RequirementId>;
  /** As in the schema, for example `highWatermark`. */
  readonly field: string;
  readonly actual: unknown;
  readonly expected: string;
  readonly consequence: Consequence;
  /** What it takes to cause this response, if that is rarer than the trigger of the rule. */
  readonly trigger?: Trigger;
  readonly reach: Reach;
  /** A race or a timeout could also cause it, so it counts only if the case goes wrong after it. */
  readonly needsFailure?: boolean;
  /** `actual` is a description, not a value. */
  readonly isText?: boolean;
  readonly isAfterFault?: boolean;
  readonly partition?: string;
  /** A stable name of the check, by which a known bug refers to it. */
  readonly key?: string;
}

export type Report = (wrong: WrongResponse) => void;

/** Creates a function that reports a wrong field of this row of a response. */
export const reporterOf =
  (
    report: Report,
    exchange: Exchange,
    row: Tree,
    common: Pick<WrongResponse, 'consequence' | 'reach' | 'needsFailure'>,
  ) =>
  (rule: WrongResponse['rule'], field: string, expected: string, more: Partial<WrongResponse> = {}): void =>
    report({ exchange, rule, field, actual: row[field], expected, ...common, ...more });

/** The value is wrong, but no case depends on it. */
export const detail = { consequence: 'detail', reach: 'value' } as const;

/** The first error code at any depth. It runs several times for each response, so it makes no lists. */
export function firstErrorOf(row: Tree): Value | undefined {
  const own = row.errorCode || row.partitionErrorCode;
  if (own) return own;
  for (const key in row)
    for (const inner of asList(row[key])) {
      const code = inner !== null && typeof inner === 'object' && firstErrorOf(inner);
      if (code) return code;
    }
  return undefined;
}

/**
 * An API that has returned only errors, from its first response until one without an error. Positions are
 * ordinals of frames.
 */
export interface Refusal {
  readonly api: string;
  readonly error: string;
  readonly frames: readonly TranscriptFrame[];
  readonly from: number;
  readonly until?: number;
}

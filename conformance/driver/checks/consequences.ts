/**
 * A report puts lost records before a wrong error code, so it must know what each failed check means for an
 * application. This file derives that from how the value differs, and from the harm that the requirement
 * states.
 *
 * Shape   pure functions. A check without a difference, as in reports of earlier releases, has only the harm.
 */

import type { Harm } from '../../../spec/requirements/define.ts';
import { requirements } from '../../../spec/requirements/index.ts';
import type { Difference } from './difference.ts';
import type { Observation } from './expectations.ts';
import { type Consequence, consequences } from './meaning.ts';

const consequenceByHarm: Readonly<Record<Harm, Consequence>> = {
  data: 'records',
  client: 'stall',
  crash: 'crash',
  other: 'detail',
};

const classifiers: Readonly<Record<Difference['kind'], (difference: Difference, harm: Harm) => Consequence>> =
  {
    error: classifyError,
    reply: classifyReply,
    'lost-records': () => 'lost',
    log: (difference) => (difference.records?.missing ? 'lost' : classifyOtherRecords(difference)),
    'cleaned-log': classifyCleanedLog,
    records: classifyFetchedRecords,
    offset: (_, harm) => (harm === 'other' ? 'detail' : 'offset'),
    'log-start': ({ isAbove }) => (isAbove ? 'lost' : 'kept'),
    time: (_, harm) => (harm === 'data' ? 'state' : 'detail'),
    duration: ({ isAbove }, harm) => (isAbove && harm !== 'other' ? 'stall' : classifyEarlyResponse(harm)),
    detail: () => 'detail',
    'cluster-state': (_, harm) => (harm === 'other' ? 'detail' : 'state'),
    other: (_, harm) => (harm === 'other' ? 'detail' : 'state'),
  };

/**
 * Says what a failed check means for an application. Without a difference, the requirement's harm decides.
 */
export const consequenceOf = (difference: Difference | undefined, harm: Harm): Consequence =>
  difference === undefined ? consequenceByHarm[harm] : classifiers[difference.kind](difference, harm);

/**
 * Returns the consequence that the check states, or else derives it from its difference and its requirement.
 */
export const consequenceOfObservation = ({
  consequence,
  difference,
  requirement,
}: Observation): Consequence => consequence ?? consequenceOf(difference, requirements[requirement].harm);

/** Whether the consequence harms no application: `timing`, `detail` or `code`. */
export const isHarmless = (consequence?: Consequence): boolean =>
  consequence !== undefined && consequences.indexOf(consequence) >= consequences.indexOf('timing');

/** Whether records or offsets are lost, repeated, changed or wrongly visible. */
export const isAboutData = (consequence?: Consequence): boolean =>
  consequence === 'lost' || consequence === 'records' || consequence === 'offset';

/** The errors that tell a correct client what to do next. With another code it does something else. */
const steeringErrors: readonly string[] = ['OFFSET_OUT_OF_RANGE', 'REBALANCE_IN_PROGRESS'];

/**
 * Classifies a wrong error code: an error in place of success, a missing error that steers the client, an
 * accepted invalid request, or only another code.
 */
function classifyError({ actual, errors = [] }: Difference): Consequence {
  if (errors.includes('NONE')) return 'error';
  if (errors.some((each) => steeringErrors.includes(each))) return 'stall';
  // MEMBER_ID_REQUIRED is a step of a valid join, so a success in its place accepts nothing invalid.
  return actual === 'NONE' && !errors.includes('MEMBER_ID_REQUIRED') ? 'accepted' : 'code';
}

/** Classifies a response, a closed connection or silence that came in place of another of these. */
function classifyReply({ actual, expected }: Difference, harm: Harm): Consequence {
  if (actual === 'answer') return expected === 'timeout' ? classifyEarlyResponse(harm) : 'accepted';
  return expected === 'closed' ? 'accepted' : 'stall';
}

/**
 * Classifies an early response as `timing`. Under a rule about data it is `state`, because the response
 * promises something that is not true yet.
 */
const classifyEarlyResponse = (harm: Harm): Consequence => (harm === 'data' ? 'state' : 'timing');

/**
 * Classifies differing records as `offset` if only their offsets or their order differ, else as `records`.
 */
const classifyOtherRecords = ({ records }: Difference): Consequence =>
  records !== undefined && records.missing + records.extra + records.changed === 0 ? 'offset' : 'records';

/** Classifies a log that differs after compaction or retention: records are missing, kept or changed. */
function classifyCleanedLog(difference: Difference, harm: Harm): Consequence {
  const { records } = difference;
  if (records?.missing) return harm === 'data' ? 'lost' : 'state';
  return records === undefined || (records.extra > 0 && !records.changed)
    ? 'kept'
    : classifyOtherRecords(difference);
}

/** Classifies wrong records in one response, by the requirement's harm and by whether some are missing. */
function classifyFetchedRecords(difference: Difference, harm: Harm): Consequence {
  const { records } = difference;
  // A response with only the first records is harmless, because the consumer fetches the rest next.
  if (harm === 'other' || records?.isPrefix) return 'detail';
  if (harm === 'data') return classifyOtherRecords(difference);
  return records?.missing ? 'stall' : 'state';
}

/**
 * Describes real responses that a client must have received before its case has a verdict, for
 * `proxy.situation`.
 */

import { asList } from '../../driver/client/destinations.ts';
import { lastOffset, readBatches } from '../../wire/batch.ts';
import { type ErrorName, errorsIn } from './proxy/answers.ts';
import type { SituationFacts } from './proxy/situation.ts';

/** Describes any answer to one of these APIs, for `proxy.situation`. */
export const answerTo = (...apis: readonly string[]): SituationFacts => ({
  what: `an answer to ${apis.join(' or ')}`,
  isIn: ({ api }) => apis.includes(api),
});

/** Describes an answer with one of these errors, for `proxy.situation`. */
export const answerWith = (...errors: readonly ErrorName[]): SituationFacts => ({
  what: `an answer with ${errors.join(' or ')}`,
  isIn: ({ answer }) => errorsIn(answer).some((name) => errors.includes(name as ErrorName)),
});

/**
 * Describes a Fetch answer with the batch that has this offset, for `proxy.situation`.
 * UNSUPPORTED_COMPRESSION_TYPE counts too: a broker refuses to send zstd to a client whose version of Fetch
 * is too old for it.
 */
export const batchAt = (offset: number): SituationFacts => ({
  what: `the batch with offset ${offset}`,
  isIn: ({ api, answer }) =>
    api === 'Fetch' &&
    (errorsIn(answer).includes('UNSUPPORTED_COMPRESSION_TYPE') ||
      asList(answer.responses)
        .flatMap(({ partitions }) => asList(partitions))
        .flatMap(({ records }) => (records ? readBatches(records as Uint8Array).batches : []))
        .some((batch) => batch.baseOffset <= offset && offset <= lastOffset(batch))),
});

/** Some libraries ask for the ends of the log before they fetch. */
export const positionOutsideTheLog: SituationFacts = {
  what: 'an answer which shows that its position is outside the log',
  isIn: (answered) => answered.api === 'ListOffsets' || answerWith('OFFSET_OUT_OF_RANGE').isIn!(answered),
};

/**
 * A check may fail only because an earlier valid request has got an error, such as the Produce that was to
 * write its records. This finds that request. The failure then violates PIPE-011 (a valid request gets a
 * usable response), and the case's own requirement stays undecided, whether that is a MUST or a SHOULD.
 *
 * Cases also provoke errors, and do without APIs that they have not declared. Neither explains a failure.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseDefinition } from '../../case.ts';
import type { Observation } from '../../driver/checks/expectations.ts';
import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import type { Unexpected } from '../../driver/endings.ts';
import { clientFeatureOf } from '../../testkit/emulated-clients/client-features.ts';
import { checkedFrames } from '../diagnosis/checked-field.ts';
import { triggerIn } from '../diagnosis/checks.ts';
import { changesNothing } from '../diagnosis/dependence.ts';
import { wholeErrorOf } from '../diagnosis/exchanges.ts';
import { type Checked, refusalsBefore } from '../diagnosis/first-cause.ts';
import { isCorrupt, isTemporaryError } from './retry-rule.ts';

interface CaseState extends Omit<Checked, 'ending'> {
  readonly definition: CaseDefinition;
  /** The position in the transcript of each observation. */
  readonly positions: readonly number[];
}

type Failure = Partial<Observation> & Pick<Observation, 'requirement'>;

/** Cases rely on these APIs without declaring them. */
const impliedApis = /^(Produce|Fetch|LeaveGroup|OffsetCommit|OffsetDelete|DeleteGroups)$/;
/** A broker returns these for a request that it does not support, or that has hit a bug. */
const ofDefects = /^(UNKNOWN_SERVER_ERROR|UNSUPPORTED_VERSION)$/;
/** These errors answer a question: something does not exist, has no leader, or needs another request. */
const ofAnswers = /^(UNKNOWN_TOPIC_|OFFSET_OUT_OF_RANGE|LEADER_NOT_AVAILABLE|MEMBER_ID_REQ)|_NOT_FOUND$/;

/**
 * Returns an ending that replaces the failure if a valid request has caused it: its own response has failed,
 * or an API that the case needs has returned only errors.
 */
export function failedRequest(state: CaseState, failure: Failure): Unexpected | undefined {
  const { definition, refusals, enforces } = state;
  const { requirement, after = [] } = failure;
  if (!enforces(requirement) || isCorrupt({ diag: '', ...failure })) return undefined;

  const earlier = refusalsBefore(refusals, after)
    .filter(({ api }) => api in (definition.apis ?? {}) || impliedApis.test(api))
    // A random scenario starts again after a failure, so an older request may belong to an earlier run of it.
    .filter(({ api }) => !definition.isDrawn || after.some(([sent]) => sent?.api === api));
  const candidates = [checkedFrames(failure), ...earlier.map(({ frames }) => frames)];
  const frames = candidates.find((each) => isCause(state, failure, each));
  if (frames === undefined) return undefined;

  const message = `${frames.at(-1)!.api} returned ${wholeErrorOf(frames)}`;
  return { kind: 'unexpected', diagnosis: 'error-answer', message, consequence: 'error', after: [frames] };
}

/**
 * Whether the error in this exchange has caused the failure. It has not if the case may have provoked it, or
 * if it is the very response that the requirement is about.
 */
function isCause(state: CaseState, failure: Failure, frames: readonly TranscriptFrame[]): boolean {
  const { definition, observations, positions } = state;
  const { requirement, difference, isEmpty, after, key } = failure;
  const error = wholeErrorOf(frames);
  if (error === undefined || ofAnswers.test(error)) return false;
  // A check with a key may be the signature of a known bug, so it keeps its requirement, except after the
  // errors of `ofDefects`.
  if (key && !ofDefects.test(error)) return false;

  const isOfInvalid = (id: RequirementId): boolean => triggerIn(definition, id) === 'invalid';
  const mayProvoke = (id: RequirementId): boolean => isOfInvalid(id) || requirements[id].text.includes(error);
  // A model checks every error code, whatever the request is for.
  if (definition.isDrawn)
    return ofDefects.test(error) && (difference?.errors?.includes('NONE') ?? !mayProvoke(requirement));
  if (difference?.kind === 'error' && difference.actual === error)
    return difference.errors?.join() === 'NONE' && !mayBeDecision(definition, requirement, error);

  // The comparisons that the case has made since that response.
  const since = observations.filter((_, at) => positions[at]! > frames.at(-1)!.ordinal);
  // An empty result shows that the request was valid, because no case expects a result from an invalid one. A
  // −1 that is no offset may be the error code itself.
  const lacksResult = isEmpty && (difference?.kind === 'offset' || difference?.actual !== '-1');
  const isOfValid = lacksResult || failure.trigger === 'ordinary';
  const accepting = [...since.filter(({ passed }) => passed), ...(isOfValid ? [] : [failure])];
  if (ofDefects.test(error)) return !accepting.some((each) => mayProvoke(each.requirement));

  // Any other error counts only if the case has not looked at it.
  if (since.length > 0 || difference?.kind === 'error') return false;
  if (frames[0]!.api === checkedFrames(failure)[0]?.api)
    return isEmpty === true && frames === after?.[0] && !isOfInvalid(requirement);
  const isRefusedChange = !changesNothing(frames[0]!.api) && !isTemporaryError(error);
  return isRefusedChange && !definition.checks.some(mayProvoke);
}

/**
 * Whether the refusal may itself be the wrong decision that the requirement is about. The requirements for
 * known clients are about every error.
 */
function mayBeDecision(definition: CaseDefinition, id: RequirementId, error: string): boolean {
  const { level, text } = requirements[id];
  return (
    !ofDefects.test(error) ||
    text.includes(error) ||
    level !== 'MUST' ||
    clientFeatureOf(definition.id) !== undefined
  );
}

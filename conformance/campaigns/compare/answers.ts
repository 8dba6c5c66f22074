/**
 * Plays the steps of a model on one subject, and returns its answers in their normal form.
 *
 * Shape   of a request that was repeated within a step only the last answer counts. The play goes on after an answer that
 *         breaks the model, so that one difference does not hide the later ones.
 */
import type { CaseDefinition } from '../../case.ts';
import { rowsOf } from '../../driver/destinations.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Session } from '../../driver/session.ts';
import type { TranscriptFrame } from '../../driver/transcript.ts';
import { type Play, playSteps } from '../../properties/scenarios/play-steps.ts';
import { execute } from '../../runner/execution/execute.ts';
import { decodeRequest, decodeResponse } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import { WireError } from '../../wire/wire-error.ts';
import { type Normal, normalForm, type TopicNames, textOf } from './normal-form.ts';

interface Answer {
  readonly api: string;
  readonly version: number;
  readonly step: number;
  readonly answer: Normal;
}

/** By step and request. */
export type Answers = ReadonlyMap<string, Answer>;

export interface Played {
  readonly answers: Answers;
  /** Why the play ended before its last step, if no answer was the reason. */
  readonly interruption?: string;
}

const limitMs = 180_000;
/** Their answers describe the cluster, not the effect of a step. */
const aboutTheCluster: readonly unknown[] = ['ApiVersions', 'FindCoordinator'];

export async function answersOf(session: Session, prefix: string, play: Play): Promise<Played> {
  const { checks } = play.model;
  const definition: CaseDefinition = {
    id: `compare/${play.model.name}`,
    why: play.model.why,
    checks,
    // The runner notes the place of each expectation in the transcript: these mark where the steps begin.
    async run(context) {
      const beforeStep = (): void => void context.expect(checks[0]!, 0).equals(0);
      const { failures } = await playSteps(context, {
        ...play,
        isImpatient: true,
        isCompared: true,
        beforeStep,
      });
      for (const { error } of failures) if (error instanceof CaseEnded) throw error;
    },
  };
  const executed = await execute({ definition, axis: {}, session, seed: 1, prefix, tidy: true, limitMs });
  const { frames, positions, endPosition, trace } = executed;
  const inSteps = frames.filter(
    ({ ordinal }) => ordinal >= (positions[0] ?? endPosition) && ordinal < endPosition,
  );
  const answers = answersIn(inSteps, topicNamesIn(frames), (ordinal) =>
    positions.findLastIndex((at) => at <= ordinal),
  );
  const interruption = trace.fault?.message ?? (trace.ending && new CaseEnded(trace.ending).message);
  return { answers, ...(interruption === undefined ? {} : { interruption }) };
}

function topicNamesIn(frames: readonly TranscriptFrame[]): TopicNames {
  const naming = frames.filter(
    ({ direction, api }) => direction === 'received' && (api === 'Metadata' || api === 'CreateTopics'),
  );
  const bodies = naming.map(bodyOf).filter((body) => typeof body !== 'string');
  return new Map(
    bodies.flatMap(({ topics }) =>
      rowsOf(topics)
        .filter(({ topicId }) => topicId !== undefined)
        .map(({ topicId, name }) => [topicId, name]),
    ),
  );
}

function answersIn(
  frames: readonly TranscriptFrame[],
  names: TopicNames,
  stepOf: (ordinal: number) => number,
): Answers {
  const answers = new Map<string, Answer>();
  const unanswered = new Map<number, Uint8Array[]>();
  for (const frame of frames) {
    const waiting = unanswered.get(frame.connection) ?? [];
    unanswered.set(frame.connection, waiting);
    if (frame.direction === 'sent') waiting.push(frame.bytes);
    const request = frame.direction === 'sent' ? undefined : waiting.shift();
    if (request === undefined || aboutTheCluster.includes(frame.api)) continue;
    const { api, version, body } = decodeRequest(request);
    // Other topics may exist on a running broker.
    if (api === 'Metadata' && body.topics === null) continue;
    const step = stepOf(frame.ordinal);
    const key = `${step} ${api} ${version} ${textOf(normalForm(body, names))}`;
    answers.set(key, { api, version, step, answer: normalForm(bodyOf(frame), names) });
  }
  return answers;
}

/** The response, or what came in its place. */
function bodyOf({ what, bytes, api, version }: TranscriptFrame): Tree | string {
  if (what !== 'frame' || api === undefined || version === undefined) return what;
  try {
    return decodeResponse(api, version, bytes).body;
  } catch (error) {
    if (error instanceof WireError) return 'bytes that cannot be read';
    throw error;
  }
}

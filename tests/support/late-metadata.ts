/** A correct broker (GUA-002) that serves a new topic at once, and shows it in Metadata a second later. */
import { asList } from '../../conformance/driver/client/destinations.ts';
import { perform } from '../../conformance/driver/subject/perform.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { Limitation } from '../../conformance/mutants/messages/limitation.ts';
import { withLimitations } from '../../conformance/mutants/messages/limited-subject.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { UNKNOWN_TOPIC_OR_PARTITION } from '../../spec/protocol/generated/error-codes.ts';

const lagMs = 1_000;

export function withLateMetadata(inner: Subject): Subject {
  const shownAtMs = new Map<unknown, number>();
  let nowMs = 0;
  const isShown = ({ name }: Tree): boolean => (shownAtMs.get(name) ?? 0) <= nowMs;
  const unknown = ({ name }: Tree): Tree => ({
    name: name!,
    errorCode: UNKNOWN_TOPIC_OR_PARTITION,
    partitions: [],
  });
  const response: Limitation['response'] = (body, { api, body: request }) => {
    const topics = asList(body.topics);
    if (api === 'CreateTopics') {
      for (const { name, errorCode } of topics) if (!errorCode) shownAtMs.set(name, nowMs + lagMs);
      return body;
    }
    if (asList(request.topics).length === 0) return { ...body, topics: topics.filter(isShown) };
    return { ...body, topics: topics.map((topic) => (isShown(topic) ? topic : unknown(topic))) };
  };
  const limited = withLimitations(inner, [{ apis: ['CreateTopics', 'Metadata'], response }]);
  const call: Subject['call'] = async (operation, args) => {
    if (operation === 'wire.receive') nowMs = (await perform(inner, 'time.now', {})).monotonicMs;
    return await limited.call(operation, args);
  };
  return { ...limited, call };
}

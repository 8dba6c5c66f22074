/**
 * Keeps the tests away from the user's data on a cluster that a plug-in starts.
 *
 * Errors  `cluster.start` throws `SubjectUnavailable` until the cluster is proven empty.
 */
import { intercepting } from '../../conformance/driver/subject/intercepting.ts';
import { perform } from '../../conformance/driver/subject/perform.ts';
import { type Subject, SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { type CheckOptions, contentOf, refusalText } from '../common/foreign-topics.ts';
import { answerTo, type Question } from '../common/question.ts';

/**
 * Wraps a subject, so that its first cluster starts once without any settings, and is refused unless it is
 * proven empty. A refused cluster gets no `cluster.stop`, which may delete its data.
 */
export function withEmptyCluster(subject: Subject, options: CheckOptions): Subject {
  let isChecked = false;
  const call: Subject['call'] = async (operation, args) => {
    if (isChecked) return await subject.call(operation, args);

    const started = await subject.call('cluster.start', { config: {} });
    if (!('ok' in started)) return started;
    const brokers = new Map(started.ok.nodes.map(({ id }) => [id, ask.bind(null, subject, id)]));
    const content = await contentOf(brokers, options);
    if (content.kind !== 'empty') throw new SubjectUnavailable(refusalText(content, 'adapter'));

    isChecked = true;
    await subject.call('cluster.stop', {});
    return await subject.call(operation, args);
  };
  return intercepting(subject, ['cluster.start'], call);
}

async function ask(subject: Subject, node: number, timeoutMs: number, question: Question): Promise<Tree> {
  const answer = await answerTo(question, node, timeoutMs, (name, args) => perform(subject, name, args));
  if (typeof answer === 'string') throw new Error(`${question.api} got no response: ${answer}`);
  return answer;
}

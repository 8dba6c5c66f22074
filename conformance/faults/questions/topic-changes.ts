/**
 * A broker that was away learns of many administrative changes at once, and may apply them wrongly. This
 * check makes a series of changes in random order while a fault keeps the broker away, and checks at the end
 * that all brokers give the same answers.
 *
 * The series has the first change of each row of `admin-changes.ts`, and then the second one. So a broker
 * that catches up gets each first change before each second one.
 */
import { isDeepStrictEqual } from 'node:util';
import { chanceOf } from '../../driver/chance.ts';
import type { Moments, Situation } from '../situation.ts';
import { isDurable, type State } from '../workload/state.ts';
import {
  changesOfCluster,
  changesOfSecurity,
  changesOfTopics,
  type Query,
  type Series,
  topicShape,
} from './admin-changes.ts';

/**
 * Creates and fills three topics. It returns hooks: `settled` makes the changes once the fault has begun and
 * the partitions have leaders, and `atEnd` compares the brokers after the repair.
 */
export async function topicChanges(situation: Situation): Promise<Moments> {
  const { workload, context } = situation;
  const first = workload.logs[0]!.state;
  if (!isDurable(first) || situation.options.isShort || workload.violated.has('GUA-010')) return {};

  const stateOf = (name: string): State => ({
    ...first,
    producers: 'plain',
    name: `${name}-${workload.audits}`,
  });
  const count = workload.logs.length;
  const made = await workload.topics.create(['deleted', 'recreated', 'grown'].map(stateOf), () => topicShape);
  await workload.fill(
    made.map((topic) => workload.add(topic, topic.partitions[0]!)),
    3,
  );

  const [deleted, recreated, grown] = made;
  const passing = { state: stateOf('passing'), name: context.topicName(stateOf('passing').name) };
  let topics = deleted && recreated && grown && { deleted, recreated, grown, passing };
  const queries: Series['queries'] = new Map();
  const undo: Series['undo'] = new Map();
  return {
    async settled() {
      if (!topics || !situation.hasBegun) return;
      const series = { situation, topics, queries, undo };
      topics = undefined;
      await makeChanges(series);
    },
    async atEnd() {
      // After a wrong answer the next query would wait as long.
      for (const [what, query] of queries) if (!(await expectEverywhere(situation, what, query))) return;
    },
    async close() {
      workload.logs.splice(count);
      for (const request of undo.values()) await request();
    },
  };
}

/** Makes the changes in a drawn order. Those of the whole cluster are made only while a broker is away. */
async function makeChanges(series: Series): Promise<void> {
  const { workload, brokers, options } = series.situation;
  const { random = chanceOf(workload.audits, 'changes') } = options;
  const ofCluster = [...changesOfCluster, ...(options.changesSecurity ? changesOfSecurity : [])];
  for (const turn of [0, 1]) {
    const rows = [...changesOfTopics, ...(brokers.isWhole ? [] : ofCluster)];
    while (rows.length > 0) await rows.splice(random(rows.length), 1)[0]![turn]?.(series);
  }
}

/**
 * Checks that each running broker comes to give the expected answer, or else that of a broker other than the
 * victim. Returns whether all do.
 */
async function expectEverywhere(situation: Situation, what: string, query: Query): Promise<boolean> {
  const { brokers, context, other } = situation;
  const { requirement, read, expected } = query;
  if (!context.enforces(requirement === 'TOP-010.2' ? 'TOP-010' : requirement)) return true;

  for (const node of expected === undefined ? brokers.others(other) : brokers.running) {
    const [found, wanted] = await context.eventually(
      async () => [await read(node), expected ?? (await read(other))],
      (answers) => isDeepStrictEqual(answers[0], answers[1]),
    );
    const compared = expected === undefined ? `, compared with broker ${other},` : '';
    // Two brokers that do not answer show nothing.
    if ((found ?? wanted) !== undefined)
      context.advise(requirement, `${what} at broker ${node}${compared}`, found, wanted);
    if (!isDeepStrictEqual(found, wanted)) return false;
  }
  return true;
}

/**
 * Topics are deleted, created again and given more partitions while a situation is held.
 *
 * Shape   each change is requested once, and counts only if the cluster has confirmed it. A new partition
 *         joins the workload, so that all other questions are asked about it too.
 */
import { isDeepStrictEqual } from 'node:util';
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { assigned, aTopic } from '../../testkit/admin/topics.ts';
import { askController, isListed, type View, viewOf } from '../../testkit/cluster/durable-topics.ts';
import { batchesOf } from '../../testkit/cluster/partition-requests.ts';
import type { Moments, Scene } from '../scene.ts';
import type { KnownLog } from '../workload/known-log.ts';
import { isDurable, type State } from '../workload/state.ts';
import { adminTimeoutMs as timeoutMs } from '../workload/topics.ts';

const shape = { partitions: 1, replicationFactor: 3 };

type Outline = 'unknown' | { readonly id: string | undefined; readonly partitions: number };

/** Reduces a topic's Metadata to its id and its number of partitions, or to `unknown`. */
const outlineOf = ({ errorCode, topicId: id, partitions }: View): Outline =>
  errorCode === errorCodes.UNKNOWN_TOPIC_OR_PARTITION ? 'unknown' : { id, partitions: partitions.length };

/**
 * Creates three topics, changes them during the fault, and checks at the end that every broker knows the
 * changes.
 */
export async function topicChanges(scene: Scene): Promise<Moments> {
  const { workload } = scene;
  const first = workload.logs[0]!.state;
  if (!isDurable(first) || scene.options.isShort || workload.violated.has('GUA-010')) return {};

  const stateOf = (name: string): State => ({
    ...first,
    producers: 'plain',
    name: `${name}-${workload.audits}`,
  });
  const count = workload.logs.length;
  const topics = await workload.topics.create(['deleted', 'recreated', 'grown'].map(stateOf), () => shape);
  const logs = topics.map((topic) => workload.add(topic, topic.partitions[0]!));
  await workload.fill(logs, 3);

  const expected = new Map<KnownLog, Outline>();
  let isChanged = logs.length < 3;
  return {
    async settled() {
      if (isChanged || !scene.hasBegun) return;
      isChanged = true;
      await changeTopics(scene, logs as [KnownLog, KnownLog, KnownLog], expected);
    },
    atEnd: async () => await expectEverywhere(scene, expected),
    close: async () => void workload.logs.splice(count),
  };
}

/**
 * Adds a partition to one topic, deletes another and recreates the third. Confirmed changes go into
 * `expected`.
 */
async function changeTopics(
  scene: Scene,
  [deleted, recreated, grown]: readonly [KnownLog, KnownLog, KnownLog],
  expected: Map<KnownLog, Outline>,
): Promise<void> {
  const { workload, brokers } = scene;
  const brokerIds = [...new Set([scene.victim, ...brokers.running, ...scene.away])].slice(0, 3);
  const views: (View | undefined)[] = [];
  for (const node of brokers.running) views.push(await viewOf(brokers, grown.partition.topic, node));
  const unlisted = scene.away.filter((id) => views.every((view) => view && !isListed(view, id)));
  const adopt = async (log: KnownLog, state: State, index: number): Promise<void> => {
    const view = await adoptPartition(scene, log.partition.topic, state, index, unlisted);
    if (view) expected.set(log, outlineOf(view));
  };

  if (await addPartition(scene, grown.partition.topic, brokerIds)) await adopt(grown, grown.state, 1);

  if (!workload.offers('DeleteTopics')) return;
  deleted.isRetired = true;
  recreated.isRetired = true;
  const gone = await workload.topics.delete([deleted.partition.topic, recreated.partition.topic]);
  if (gone.includes(deleted.partition.topic)) expected.set(deleted, 'unknown');
  if (gone.includes(recreated.partition.topic) && (await createAgain(scene, recreated, brokerIds)))
    await adopt(recreated, { ...recreated.state, name: `${recreated.state.name} (new)` }, 0);
}

/** Requests a second partition on these brokers, and returns whether the cluster has confirmed it. */
async function addPartition(
  { workload, brokers }: Scene,
  name: string,
  brokerIds: number[],
): Promise<boolean> {
  if (!workload.offers('CreatePartitions')) return false;
  const body = { topics: [{ name, count: 2, assignments: [{ brokerIds }] }], timeoutMs, validateOnly: false };
  const response = await askController(brokers, 'CreatePartitions', 3, body);
  return response?.results[0]?.errorCode === errorCodes.NONE;
}

/**
 * Creates a deleted topic again, and returns whether that has succeeded. The running brokers must first have
 * forgotten the topic, so that none takes records for the old one.
 */
async function createAgain(
  { workload, brokers }: Scene,
  log: KnownLog,
  brokerIds: number[],
): Promise<boolean> {
  const name = log.partition.topic;
  for (const node of brokers.running) {
    const isGone = async () =>
      ((await viewOf(brokers, name, node))?.partitions.length === 0 &&
        (await log.partition.fetch(node, 0n))?.errorCode !== errorCodes.NONE) ||
      undefined;
    if (!(await brokers.within(timeoutMs, isGone))) return false;
  }

  const configs = Object.entries(await workload.topics.configsOf(log.state, shape)).map(([key, value]) => ({
    name: key,
    value,
  }));
  const forms = [assigned(name, [[0, brokerIds]]), aTopic(name, { replicationFactor: 3 })];
  for (const topic of forms) {
    const body = { topics: [{ ...topic, configs }], timeoutMs, validateOnly: false };
    const response = await askController(brokers, 'CreateTopics', 7, body);
    if (response?.topics[0]?.errorCode !== errorCodes.NONE) continue;
    workload.topics.created.push(name);
    return true;
  }
  return false;
}

/**
 * Adds a new partition to the workload and writes to it, after checking that its ISR has no absent broker.
 * Returns its topic, or `undefined` unless the partition has three replicas and a running leader.
 */
async function adoptPartition(
  { workload, brokers, judge }: Scene,
  name: string,
  state: State,
  index: number,
  unlisted: readonly number[],
): Promise<View | undefined> {
  const view = await brokers.within(timeoutMs, async () => {
    const found = await viewOf(brokers, name);
    return (found?.partitions[index]?.leader ?? -1) >= 0 ? found : undefined;
  });
  const partition = view?.partitions[index];
  if (partition?.replicas.length !== 3) return undefined;

  const absent = partition.isr.filter((id) => unlisted.includes(id));
  if (unlisted.length > 0)
    judge.advise(
      'ISR-010.2',
      'the absent brokers in the ISR of a new partition',
      absent,
      [],
      'cluster-state',
    );

  if (!brokers.running.includes(partition.leader)) return undefined;
  const log = workload.add({ state, name }, partition);
  log.mayBeUnknown = true;
  await workload.fill([log], 5);
  return view;
}

/**
 * Checks that each running broker comes to describe the topics as expected, and serves no deleted records.
 */
async function expectEverywhere(
  { brokers, judge }: Scene,
  expected: ReadonlyMap<KnownLog, Outline>,
): Promise<void> {
  const expectEventually = async (
    requirement: 'GUA-010' | 'TOP-010.2',
    what: string,
    read: () => Promise<unknown>,
    wanted: unknown,
  ) => {
    const found = await judge.eventually(read, (value) => isDeepStrictEqual(value, wanted));
    judge.advise(requirement, what, found, wanted);
    return isDeepStrictEqual(found, wanted);
  };

  for (const node of brokers.running)
    for (const [log, outline] of expected) {
      const of = `the topic *-${log.state.name} at broker ${node}`;
      const described = async (): Promise<Outline | undefined> => {
        const view = await viewOf(brokers, log.partition.topic, node);
        return view && outlineOf(view);
      };
      const batches = async (): Promise<number> => batchesOf(await log.partition.fetch(node, 0n)).length;
      if (!(await expectEventually('GUA-010', of, described, outline))) return;
      if (
        outline === 'unknown' &&
        !(await expectEventually('TOP-010.2', `the number of batches of ${of}`, batches, 0))
      )
        return;
    }
}

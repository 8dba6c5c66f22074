/**
 * Goal    an election of the active controller, its end, and each change cost the same in a small and in a
 *         large cluster.
 * Method  a controller over a quorum that commits when the test says so; the entries of maps that each event
 *         visits are counted.
 */
import { expect, test } from 'vitest';
import { monotonicMs, quorumEpoch, wallMs } from '../../core/base/ids.ts';
import { partitionRecord } from '../../testing/partition-record.ts';
import { visitedEntries } from '../../testing/visited-entries.ts';
import { registerRecord } from '../membership/registration.ts';
import type { MetadataRecord } from '../metadata/records.ts';
import type { LoggedBatch } from '../quorum/metadata-log.ts';
import type { Quorum } from '../quorum/quorum.ts';
import { decideAlterPartition } from './alter-partition.ts';
import { ClusterView } from './cluster-view.ts';
import { Controller } from './controller.ts';

const now = { monotonicMs: monotonicMs(0), wallMs: wallMs(0) };
const uuid = (number: number): string => number.toString(16).padStart(32, 'a');
const settingOf = (overrides: ReadonlyMap<string, string>, name: string) => overrides.get(name) ?? null;

/** Commits everything when `commit` is called. */
class ManualQuorum {
  readonly log = { logEndOffset: 0 };
  appended: LoggedBatch[] = [];

  append(records: readonly MetadataRecord[]): LoggedBatch {
    const baseOffset = this.log.logEndOffset;
    this.log.logEndOffset += records.length;
    const ends = { baseOffset, nextOffset: this.log.logEndOffset };
    const batch = { ...ends, epoch: quorumEpoch(1), timestampMs: 0, sizeBytes: 0, records, control: [] };
    this.appended.push(batch);
    return batch;
  }

  flush(): void {}

  commit(controller: Controller): void {
    for (const batch of this.appended.splice(0)) controller.committed(batch, now);
  }
}

const brokerRecord = (brokerId: number, { image }: Controller): MetadataRecord =>
  registerRecord(image, {
    brokerId,
    isMigratingZkBroker: false,
    incarnationId: uuid(brokerId),
    brokerEpoch: brokerId,
    endPoints: [],
    features: [],
    rack: null,
    fenced: false,
    inControlledShutdown: false,
    logDirs: [uuid(9)],
  });

/** A topic with two replicas. */
function topicRecords(number: number): MetadataRecord[] {
  const topicId = uuid(100 + number);
  return [
    { type: 'TopicRecord', version: 0, value: { name: `t.${number}`, topicId } },
    partitionRecord(topicId, 0, { replicas: [1, 2], directories: [uuid(9), uuid(9)] }),
  ];
}

/** A standby controller of a cluster with so many topics. */
function standby(topics: number): { readonly quorum: ManualQuorum; readonly controller: Controller } {
  const quorum = new ManualQuorum();
  let drawn = 0;
  const nextByte = (): number => {
    drawn += 1;
    return drawn % 251;
  };
  const controller = new Controller({
    quorum: quorum as unknown as Quorum,
    configs: { check: () => undefined, describe: () => [], valueOf: settingOf },
    defaults: { numPartitions: 1, replicationFactor: 2 },
    random: { draw: () => 0, bytes: () => Uint8Array.from({ length: 16 }, nextByte) },
    brokerId: 1,
    bootstrap: [],
    features: new Map(),

    committed: () => {},
    loaded: () => {},
    deliver: (answer) => answer(),
  });
  const level = { name: 'metadata.version', featureLevel: 27 };
  quorum.append([{ type: 'FeatureLevelRecord', version: 0, value: level }]);
  quorum.commit(controller);
  quorum.append([brokerRecord(1, controller), brokerRecord(2, controller)]);
  for (let number = 0; number < topics; number += 1) quorum.append(topicRecords(number));
  quorum.commit(controller);
  return { quorum, controller };
}

const command = (name: string) => ({
  topics: [{ name, numPartitions: 1, replicationFactor: 2, assignments: [], configs: [] }],
  validateOnly: false,
});

const deletion = (name: string) => ({ topics: [{ name, topicId: undefined }], timeoutMs: 1_000 });

const shrunkIsr = {
  partitionIndex: 0,
  leaderEpoch: 0,
  partitionEpoch: 0,
  leaderRecoveryState: 0,
  newIsr: [1],
  newIsrWithEpochs: [],
};

/** The entries that each event visits. */
function costs(topics: number): Record<string, number> {
  const { quorum, controller } = standby(topics);
  const visited: Record<string, number> = {};
  const event = (name: string, work: () => void): void => {
    visited[name] = visitedEntries(work);
  };
  const decided = (submit: () => void) => (): void => {
    submit();
    controller.turn(now);
    quorum.commit(controller);
  };
  event('election', () => controller.elected(quorumEpoch(2), now));
  event('activation', () => controller.turn(now));
  event(
    'create a topic',
    decided(() => controller.createTopics(command('new.one'), () => undefined)),
  );
  const alter = { brokerId: 1, brokerEpoch: 1, topics: [{ topicId: uuid(103), partitions: [shrunkIsr] }] };
  event(
    'alter an ISR',
    decided(() =>
      controller.submit(
        (view) => decideAlterPartition(alter, view),
        () => undefined,
      ),
    ),
  );
  event(
    'delete a topic',
    decided(() => controller.deleteTopics(deletion('t.4'), () => undefined)),
  );
  controller.createTopics(command('never.committed'), () => undefined);
  controller.deleteTopics(deletion('t.5'), () => undefined);
  controller.turn(now);
  event('end of a leadership with two changes', () => controller.resigned(now));
  return visited;
}

test('elections and changes visit as many entries in a cluster of 1,000 topics as in one of 10', () => {
  const small = costs(10);
  expect(costs(1_000)).toEqual(small);
  // the index of each broker
  expect(small).toMatchObject({ election: 0, activation: 0, 'delete a topic': 2 });
});

test('what was decided and not committed is gone after the leadership, from the metadata and from its indexes', () => {
  const { quorum, controller } = standby(10);
  controller.elected(quorumEpoch(2), now);
  controller.createTopics(command('kept.topic'), () => undefined);
  controller.turn(now);
  quorum.commit(controller);
  controller.createTopics(command('lost.topic'), () => undefined);
  controller.deleteTopics(deletion('t.5'), () => undefined);
  controller.turn(now);
  controller.resigned(now);
  quorum.log.logEndOffset = controller.image.nextOffset;
  controller.elected(quorumEpoch(3), now);
  const fresh = new ClusterView(controller.image, { valueOf: settingOf });
  controller.submit(
    (view) => {
      const names = ({ topics }: typeof view.image): string[] => [...topics.keys()].sort();
      expect(names(view.image)).toEqual(names(fresh.image));
      expect(names(view.image)).toContain('kept.topic');
      const replicas = (of: ClusterView): string[] =>
        [...of.partitionsOf(2)].map((one) => `${one.topic.name}-${one.partition.partition}`).sort();
      expect(replicas(view)).toEqual(replicas(fresh));
      for (const name of ['t_5', 'kept_topic', 'lost_topic'])
        expect([name, view.collidingTopic(name)]).toEqual([name, fresh.collidingTopic(name)]);
      return { result: undefined, records: [] };
    },
    () => undefined,
  );
  controller.turn(now);
  expect.assertions(6);
});

/**
 * Lists the values that a generated administrative request would set, each with the way to read it back. The
 * model `requests` checks with them that an accepted change shows, and a refused one does not.
 */
import { NONE, UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { Sent } from '../../driver/security/refusals.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { describePartitions, describeSettings } from './descriptions.ts';
import { step } from './fixtures.ts';
import type { Sender } from './sender.ts';

export interface Change {
  readonly what: string;
  readonly value: Value | undefined;
  /** Other requests lead to this value too, without naming it. */
  readonly mayBeDefault: boolean;
  /** The setting that it changes, as `name=value`. A broker may ignore a setting, or limit its value. */
  readonly setting?: string;
  /** Reads the value; `undefined` if the subject does not describe it. */
  read(): Promise<Value | undefined>;
}

const usualDefaults: readonly unknown[] = ['delete', 'CreateTime', 'uncompressed', '-1', '86400000', null];

/** Describes a change of a topic's number of partitions, and how to read it. */
const partitions = (sender: Sender, topic: string, value: Value | undefined): Change => ({
  what: `the number of partitions of ${topic.slice(1)}`,
  value,
  mayBeDefault: false,
  async read() {
    const [row] = asList((await sender.ask(describePartitions(topic))).topics);
    if (row?.errorCode === UNKNOWN_TOPIC_OR_PARTITION) return 0;
    return row?.errorCode === NONE ? asList(row.partitions).length : undefined;
  },
});

/** Describes a change of a topic setting, and how to read it. */
const setting = (sender: Sender, topic: string, { name, value }: Tree): Change => ({
  what: `${name} of ${topic.slice(1)}`,
  value,
  setting: `${name}=${value}`,
  mayBeDefault: usualDefaults.includes(value),
  async read() {
    const [result] = asList((await sender.ask(describeSettings(topic, [String(name)]))).results);
    return asList(result?.configs).find((config) => config.name === name)?.value;
  },
});

/** Describes a change of a committed offset, and how to read it. */
const offset = (
  sender: Sender,
  groupId: string,
  topic: string,
  { partitionIndex, committedOffset = -1n }: Tree,
): Change => ({
  what: `the offset of ${groupId.slice(1)} in partition ${partitionIndex} of ${topic.slice(1)}`,
  value: committedOffset,
  mayBeDefault: committedOffset === -1n,
  async read() {
    const topics = [{ name: topic, partitionIndexes: [Number(partitionIndex)] }];
    const response = await sender.ask(step('OffsetFetch', { groupId, topics }, 5));
    const [row] = asList(asList(response.topics)[0]?.partitions);
    return row?.errorCode === NONE ? row.committedOffset : undefined;
  },
});

/** Lists the changes that a request asks for. */
export function changesOf({ api, body }: Sent, sender: Sender): Change[] {
  const { known } = sender;
  const topics = asList(body.topics);
  switch (api) {
    case 'CreateTopics':
    case 'CreatePartitions':
      return topics.map((entry) =>
        partitions(sender, known.topicOf(entry), entry.numPartitions ?? entry.count),
      );
    case 'DeleteTopics':
      return [...topics, ...asList(body.topicNames).map((name) => ({ name }))].map((entry) =>
        partitions(sender, known.topicOf(entry), 0),
      );
    case 'AlterConfigs':
    case 'IncrementalAlterConfigs':
      return asList(body.resources)
        .filter(({ resourceType }) => resourceType === 2)
        .flatMap(({ resourceName, configs }) =>
          asList(configs)
            .filter(({ configOperation }) => !configOperation)
            .map((config) => setting(sender, known.nameOf(resourceName), config)),
        );
    case 'OffsetCommit':
    case 'OffsetDelete':
      return topics.flatMap((entry) =>
        asList(entry.partitions).map((row) =>
          offset(sender, known.nameOf(body.groupId), known.topicOf(entry), row),
        ),
      );
    default:
      return [];
  }
}

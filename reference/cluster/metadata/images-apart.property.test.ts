/**
 * Property: an image that keeps its changes apart is equal to one to which the same records were applied, and
 * the image below has only
 *           what was committed. A frozen image does not change.
 * Method    random records are decided, committed, taken back and read by a slow reader, in any order.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { partitionRecord } from '../../testing/partition-record.ts';
import type { MetadataImage } from './image.ts';
import { type MetadataBatch, MetadataLoader } from './loader.ts';
import type { MetadataRecord } from './records.ts';

const uuid = (number: number): string => number.toString(16).padStart(32, 'a');
const names = ['a', 'b', 'c'];

/** A change that is possible in this image; `nth` makes ids that no topic had before. */
type Change = (image: MetadataImage, nth: number) => readonly MetadataRecord[];

const toggleTopic =
  (name: string): Change =>
  (image, nth) => {
    const known = image.topics.get(name);
    if (known !== undefined) return [{ type: 'RemoveTopicRecord', version: 0, value: { topicId: known.id } }];
    const topicId = uuid(nth);
    return [
      { type: 'TopicRecord', version: 0, value: { name, topicId } },
      partitionRecord(topicId, 0, { replicas: [1, 2] }),
      partitionRecord(topicId, 1, { replicas: [1, 2] }),
    ];
  };

const elect =
  (name: string, partitionId: number): Change =>
  (image, nth) => {
    const topicId = image.topics.get(name)?.id;
    const value = { partitionId, topicId: topicId ?? '', isr: null, leader: nth, replicas: null };
    return topicId === undefined ? [] : [{ type: 'PartitionChangeRecord', version: 0, value }];
  };

const configure =
  (resourceName: string): Change =>
  (_image, nth) => {
    const value = { resourceType: 2, resourceName, name: `n${nth % 2}`, value: nth % 3 ? `${nth}` : null };
    return [{ type: 'ConfigRecord', version: 0, value }];
  };

const nextIds: Change = (_image, nth) => [
  { type: 'ProducerIdsRecord', version: 0, value: { brokerId: 1, brokerEpoch: 1, nextProducerId: nth } },
];

const aChange = fc.oneof(
  fc.constantFrom(...names).map(toggleTopic),
  fc.tuple(fc.constantFrom(...names), fc.integer({ min: 0, max: 1 })).map(([name, at]) => elect(name, at)),
  fc.constantFrom(...names).map(configure),
  fc.constant(nextIds),
);
const aStep = fc.oneof(
  { weight: 5, arbitrary: aChange },
  { weight: 4, arbitrary: fc.constant('commit' as const) },
  { weight: 1, arbitrary: fc.constantFrom('take back' as const, 'read' as const) },
);

/** Order does not count, and neither does whether a map has layers. */
const shown = ({ nextOffset, nextProducerId, topics, topicsById, configs }: MetadataImage) => ({
  nextOffset,
  nextProducerId,
  configs: new Map(configs),
  sizes: [topics.size, topicsById.size],
  topics: new Map(
    [...topics].map(([name, { id, partitions }]) => [
      name,
      {
        id,
        isKnown: topicsById.get(id)?.name === name,
        size: partitions.size,
        partitions: new Map(partitions),
      },
    ]),
  ),
});

const replayed = (batches: readonly MetadataBatch[]): unknown => {
  const loader = new MetadataLoader();
  for (const batch of batches) loader.apply(batch);
  return shown(loader.image);
};

test('an image ahead of another has every change, and the other only those that were committed', async () => {
  const property = fc.property(fc.array(aStep, { maxLength: 60 }), (steps) => {
    const committed: MetadataBatch[] = [];
    let undecided: MetadataBatch[] = [];
    const below = new MetadataLoader();
    let ahead = below.ahead();
    let frozen: { readonly image: MetadataImage; readonly was: unknown } | undefined;
    for (const [nth, step] of steps.entries()) {
      if (step === 'take back') {
        undecided = [];
        ahead = below.ahead();
      } else if (step === 'read') {
        if (frozen === undefined) frozen = { was: shown(below.image), image: below.freeze() };
        else {
          expect(shown(frozen.image)).toEqual(frozen.was);
          below.thaw();
          frozen = undefined;
        }
      } else if (step === 'commit') {
        const batch = undecided.shift();
        if (batch === undefined) continue;
        committed.push(batch);
        below.apply(batch);
        if (undecided.length === 0) ahead.caughtUp();
      } else {
        const records = step(ahead.image, nth);
        const baseOffset = ahead.image.nextOffset;
        const batch = { baseOffset, nextOffset: baseOffset + records.length, records };
        undecided.push(batch);
        ahead.apply(batch);
      }
      expect(shown(ahead.image)).toEqual(replayed([...committed, ...undecided]));
      expect(shown(below.image)).toEqual(replayed(committed));
    }
  });
  await fc.assert(property, { numRuns: 300 });
});

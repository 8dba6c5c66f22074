/**
 * The number by which a coordinator notices that the topics of a group have other partitions, stored with the
 * group epoch.
 *
 * Shape   `TopicHashes` keeps the hash of each topic until that changes.
 * Errors  none. A topic that does not exist does not count.
 * Source  Apache Kafka 4.3.1, org.apache.kafka.coordinator.group.Utils#computeTopicHash, #computeGroupHash
 */
import type { MetadataImage, TopicImage } from '../../cluster/metadata/image.ts';
import { xxh3 } from '../../core/base/xxh3.ts';
import { type Int64, int64 } from '../../core/protocol/int64.ts';

/** The version of the way in which a topic is hashed. */
const MAGIC = 0;

/** Numbers and texts one after the other, with the smallest byte first. */
class Bytes {
  #view = new DataView(new ArrayBuffer(256));
  #end = 0;

  byte(value: number): this {
    this.#room(1).setUint8(this.#end - 1, value);
    return this;
  }

  int(value: number): this {
    this.#room(4).setInt32(this.#end - 4, value, true);
    return this;
  }

  long(value: bigint): this {
    this.#room(8).setBigUint64(this.#end - 8, value, true);
    return this;
  }

  text(value: string): this {
    for (let i = 0; i < value.length; i++) this.#room(2).setUint16(this.#end - 2, value.charCodeAt(i), true);
    return this.int(value.length);
  }

  get hash(): bigint {
    return xxh3(new Uint8Array(this.#view.buffer, 0, this.#end));
  }

  #room(bytes: number): DataView {
    this.#end += bytes;
    if (this.#end <= this.#view.byteLength) return this.#view;
    const larger = new Uint8Array(2 * this.#view.byteLength);
    larger.set(new Uint8Array(this.#view.buffer));
    this.#view = new DataView(larger.buffer);
    return this.#view;
  }
}

function hashOf({ id, name, partitions }: TopicImage, { brokers }: MetadataImage): bigint {
  const bytes = new Bytes().byte(MAGIC);
  for (const half of [id.slice(0, 16), id.slice(16)]) bytes.long(BigInt(`0x${half}`));
  bytes.text(name).int(partitions.size);
  for (const [partition, { replicas }] of partitions) {
    bytes.int(partition);
    const racks = replicas.flatMap((broker) => brokers.get(broker)?.rack ?? []);
    for (const rack of racks.sort()) bytes.int(rack.length).text(rack);
  }
  return bytes.hash;
}

export class TopicHashes {
  readonly #known = new Map<string, bigint>();

  /** Topics by id that have changed or are gone. */
  forget(topicIds: Iterable<string>): void {
    for (const id of topicIds) this.#known.delete(id);
  }

  ofAll(names: Iterable<string>, image: MetadataImage): Int64 {
    const topics = [...names].sort().flatMap((name) => image.topics.get(name) ?? []);
    if (topics.length === 0) return 0;
    const bytes = new Bytes();
    for (const topic of topics) bytes.long(this.#of(topic, image));
    return int64(BigInt.asIntN(64, bytes.hash));
  }

  #of(topic: TopicImage, image: MetadataImage): bigint {
    const known = this.#known.get(topic.id) ?? hashOf(topic, image);
    this.#known.set(topic.id, known);
    return known;
  }
}

/**
 * Lets a unit test fill a `Journal`, the record of a test's requests and responses, without a cluster. Each
 * method adds one exchange with one of three brokers.
 */

import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { buildBatch } from '../../wire/batch.ts';
import { encodeRequest, encodeResponse } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';
import { ClusterWatch } from './state/cluster-watch.ts';
import { Journal } from './state/journal.ts';

const batch = (offset: number, value: string, producer = {}): Uint8Array =>
  buildBatch({
    ...producer,
    baseOffset: BigInt(offset),
    records: [{ value: new TextEncoder().encode(value) }],
  });

const brokers = [1, 2, 3];

export class ScriptedCluster {
  readonly session = { nodes: brokers.map((id) => ({ id, host: '127.0.0.1', port: 0 })) };
  readonly journal: Journal;
  readonly call: Subject['call'];
  /** While it is set, each value has its own sequence number, so that a repeated one is a retry. */
  isIdempotent = false;
  producerEpoch = 0;
  readonly #values: string[] = [];

  constructor(subject: Partial<Subject> = {}) {
    const watch = new ClusterWatch({
      clock: 'virtual',
      call: async () => ({ ok: {} }),
      ...subject,
    } as Subject);
    this.journal = new Journal(watch);
    this.call = watch.subject.call;
  }

  /** Sends a request, and returns the function that answers it. */
  send(node: number, api: string, request: Tree): (response: Tree) => TranscriptFrame[] {
    const version = { DeleteTopics: 6, DeleteRecords: 2 }[api] ?? 7;
    const header = { correlationId: 1, clientId: null };
    const common = { ordinal: 0, connection: 1, what: 'frame', api, version, node } as const;
    const frame = (direction: 'sent' | 'received', bytes: Uint8Array): TranscriptFrame => ({
      ...common,
      direction,
      bytes,
      atMs: this.journal.nowMs(),
    });

    const sent = frame('sent', encodeRequest(api, version, request, header));
    this.journal.sent(sent);
    return (response) => {
      const received = frame('received', encodeResponse(api, version, response, header));
      this.journal.exchanged(sent, received);
      return [sent, received];
    };
  }

  exchange(node: number, api: string, request: Tree, response: Tree): TranscriptFrame[] {
    return this.send(node, api, request)(response);
  }

  /** Adds a Metadata response of the node `asked` that names this leader. */
  leads(
    leaderId: number,
    name: string,
    leaderEpoch = 0,
    isrNodes = [1, 2],
    asked = leaderId,
  ): TranscriptFrame[] {
    const partitions = [{ leaderId, leaderEpoch, isrNodes, replicaNodes: brokers }];
    return this.exchange(asked, 'Metadata', {}, { topics: [{ name, partitions }] });
  }

  /** Sends a record, and returns the function that answers the request. */
  receives(node: number, name: string, value: string, acks = -1): (response: Tree) => TranscriptFrame[] {
    if (!this.#values.includes(value)) this.#values.push(value);
    const { producerEpoch } = this;
    const producer = { producerId: 1n, producerEpoch, baseSequence: this.#values.indexOf(value) };
    return this.send(node, 'Produce', {
      acks,
      topicData: [{ name, partitionData: [{ records: batch(0, value, this.isIdempotent ? producer : {}) }] }],
    });
  }

  acknowledges(node: number, name: string, offset: number, value: string, acks = -1): TranscriptFrame[] {
    const responses = [{ name, partitionResponses: [{ baseOffset: BigInt(offset) }] }];
    return this.receives(node, name, value, acks)({ responses });
  }

  /** Answers a Fetch from offset 0 with one record, or with none at the end of the log. */
  serves(node: number, topic: string, offset: number, value?: string): TranscriptFrame[] {
    const row = value
      ? { highWatermark: BigInt(offset + 1), records: batch(offset, value) }
      : { highWatermark: BigInt(offset) };
    const request = { replicaId: -1, topics: [{ topic, partitions: [{ fetchOffset: 0n }] }] };
    return this.exchange(node, 'Fetch', request, { responses: [{ topic, partitions: [row] }] });
  }

  /** Answers a request for the latest offset. */
  lists(node: number, name: string, offset: number, errorCode = 0): TranscriptFrame[] {
    const request = { replicaId: -1, topics: [{ name, partitions: [{ timestamp: -1n }] }] };
    const partitions = [{ offset: BigInt(offset), errorCode }];
    return this.exchange(node, 'ListOffsets', request, { topics: [{ name, partitions }] });
  }
}

/**
 * Finds out by itself whether a simulated cluster has lost acknowledged records or commits, to test the
 * runner's checker.
 *
 * Shape   it notes the acknowledgements below the runner, and reads them back 20 seconds after all nodes run
 *         again. It knows no permitted loss, and skips transactions.
 */

import { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { Transcript } from '../../conformance/driver/client/transcript.ts';
import { deadlinesOf } from '../../conformance/driver/deadlines.ts';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import { apiNameOf } from '../../conformance/driver/subject/ranges.ts';
import { openSession } from '../../conformance/driver/subject/session.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { fetchOffset } from '../../conformance/testkit/groups/committed-offsets.ts';
import { parseBatches } from '../../conformance/wire/batch.ts';
import type { RequestOf, ResponseOf } from '../../conformance/wire/messages.ts';
import { decodeRequest, decodeResponse } from '../../conformance/wire/request.ts';

export class Witness {
  readonly #unanswered = new Map<number, Uint8Array[]>();
  readonly #records: { topic: string; partition: number; offset: bigint; value: string }[] = [];
  readonly #commits = new Map<string, { topic: string; offset: bigint }>();

  sent(connection: number, bytes: string): void {
    this.#unanswered.set(connection, [
      ...(this.#unanswered.get(connection) ?? []),
      Uint8Array.fromBase64(bytes).subarray(4),
    ]);
  }

  received(connection: number, frame: string): void {
    const sent = this.#unanswered.get(connection)!.shift()!;
    const api = apiNameOf(sent[1]!);
    if (api !== 'Produce' && api !== 'OffsetCommit') return;
    const [request, response] = [
      decodeRequest(sent).body,
      decodeResponse(api, sent[3]!, Uint8Array.fromBase64(frame)).body,
    ];
    if (api === 'Produce') this.#noteRecords(request, response as ResponseOf<'Produce'>);
    else this.#noteCommit(request, response as ResponseOf<'OffsetCommit'>);
  }

  async hasSeenLoss(subject: Subject, nodes: readonly NodeAddress[], release: string): Promise<boolean> {
    for (const { id: node } of nodes) {
      const answer = await subject.call('node.alive', { node });
      await subject.call('ok' in answer && answer.ok.alive ? 'node.resume' : 'node.start', { node });
    }
    await subject.call('time.advance', { ms: 20_000 });
    const client = new KafkaClient(
      await openSession(subject, nodes, deadlinesOf('virtual', 1, 0), release),
      new Transcript(),
    );
    for (const { topic, partition, offset, value } of this.#records) {
      const { batches } = await client.fetch(topic, partition, offset);
      const found = batches.flatMap(({ records }) => records).find((record) => record.offset === offset);
      if (String(found?.value) !== value) return true;
    }
    for (const [group, { topic, offset }] of this.#commits)
      if ((await fetchOffset(client, group, topic)).committedOffset! < offset) return true;
    return false;
  }

  #noteRecords(
    { acks, transactionalId, topicData }: RequestOf<'Produce'>,
    { responses }: ResponseOf<'Produce'>,
  ): void {
    const {
      name,
      partitionResponses: [row],
    } = responses[0]!;
    if (acks !== -1 || transactionalId || row!.errorCode !== 0) return;
    const { records } = parseBatches(topicData![0]!.partitionData![0]!.records!)[0]!;
    const offset = row!.baseOffset + BigInt(records.length - 1);
    this.#records.push({ topic: name!, partition: row!.index, offset, value: String(records.at(-1)!.value) });
  }

  #noteCommit({ groupId, topics }: RequestOf<'OffsetCommit'>, response: ResponseOf<'OffsetCommit'>): void {
    const { partitionIndex, committedOffset } = topics![0]!.partitions![0]!;
    if (partitionIndex === 0 && response.topics[0]!.partitions[0]!.errorCode === 0)
      this.#commits.set(groupId!, { topic: topics![0]!.name!, offset: committedOffset! });
  }
}

/**
 * With preallocate=true the active segment is a full-sized file that ends in zeros. The broker must never
 * serve them, must cut them off at a roll and at a clean stop, and must find the end of the records after a
 * kill.
 */
import { defineCase } from '../../case.ts';
import { readSegments } from '../../testkit/files/partition-directory.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records, sizedBatch } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';
import { expectEndOffset, readAllRecords } from '../../testkit/records/log-contents.ts';

const segmentBytes = 1_048_576;

export default defineCase({
  id: 'log/preallocated',
  why: 'The zeros in preallocated space must not be served as records.',
  checks: ['LOG-014'],
  needs: ['dataDir', 'restart'],
  destructive: true,
  sharesFaults: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    const configs = { preallocate: 'true', 'segment.bytes': String(segmentBytes), 'flush.messages': '1' };
    await client.createTopic(topic, { configs });
    const disk = cluster.disk(cluster.nodes[0]!);
    const sizes = async (): Promise<number[]> => {
      const all = await disk.list(`${topic}-0`);
      const logs = all.filter(({ name }) => name.endsWith('.log')).sort((a, b) => (a.name < b.name ? -1 : 1));
      return logs.map(({ sizeBytes }) => sizeBytes);
    };
    const filled = sizedBatch(600_000, await wallClock(client));
    await client.store(topic, 0, filled);
    expect('LOG-014', await sizes(), 'bytes of the only .log file').equals([segmentBytes]);
    const limits = { maxBytes: 2_000_000, partitionMaxBytes: 2_000_000 };
    const { records: bytes } = await client.fetch(topic, 0, 0n, limits);
    expect('LOG-014', bytes.length, 'bytes of the records').equals(filled.length);
    await client.store(topic, 0, filled);
    expect('LOG-014', await sizes(), 'bytes of the .log files after a roll').equals([
      filled.length,
      segmentBytes,
    ]);

    await client.store(topic, 0, batch(records(3, await wallClock(client))));
    const before = await readAllRecords(context, topic);
    await cluster.restart(cluster.nodes[0]!, 'kill');
    await untilServed(client, topic);
    expect('LOG-014', await readAllRecords(context, topic), 'records after a kill', 'log').equals(before);
    await expectEndOffset(context, 'LOG-014', topic, BigInt(before.length));
    await cluster.restart(cluster.nodes[0]!, 'clean', async (stopped) => {
      const segments = await readSegments(stopped, topic);
      const rests = segments.map(({ stream }) => [stream.error, stream.restIgnoredBytes]);
      expect('LOG-014', rests, 'invalid bytes in the files of a stopped broker').equals([
        [undefined, 0],
        [undefined, 0],
      ]);
    });
    await expectEndOffset(context, 'LOG-014', topic, BigInt(before.length + 1));
  },
});

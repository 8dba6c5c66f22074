/**
 * Gives a segment records just below the largest relative offset that an index entry can hold. The append
 * that goes beyond it must begin a new segment.
 */
import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { readSegments, replaceSegments } from '../../testkit/files/partition-directory.ts';
import { readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';
import { untilServed } from '../../testkit/records/list-offsets.ts';

/** The largest offset a segment that begins at 0 can hold. */
const last = 2n ** 31n - 1n;

export default defineCase({
  id: 'log/offset-span',
  why: 'Index entries contain 32 bits of an offset, so a segment rolls before they overflow.',
  checks: ['LOG-006'],
  needs: ['dataDir', 'restart'],
  destructive: true,
  sharesFaults: true,

  async run(context) {
    const { client, cluster, expect, topicName } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const now = await wallClock(client);
    await client.store(topic, 0, batch(records(1, now)));
    // The log has only the last two of two thousand million records, as after compaction.
    const far = batch(records(2, now, 'far-'), { baseOffset: last - 2n, partitionLeaderEpoch: 0 });
    await cluster.restart(cluster.nodes[0]!, 'kill', (disk) => replaceSegments(disk, topic, far));
    await untilServed(client, topic);
    expect('LOG-006', await readEndOffset(client, topic), 'log end offset').equals(last);
    const bases: bigint[] = [];
    for (const offset of [last, last + 1n, last + 2n]) {
      const { errorCode, baseOffset } = await client.produce(
        topic,
        0,
        batch(records(1, now, `at-${offset}-`)),
      );
      expect('LOG-006', [errorCode, baseOffset], 'error code and offset of an append', ['error']).equals([
        NONE,
        offset,
      ]);
      const segments = await readSegments(cluster.disk(cluster.nodes[0]!), topic);
      bases.push(segments.at(-1)!.base);
    }
    expect('LOG-006', bases, 'base offset of the active segment after each append').equals([
      0n,
      last + 1n,
      last + 1n,
    ]);
    const found = contents(await client.fetchAll(topic, 0)).map(({ offset }) => offset);
    expect('LOG-006', found, 'offsets in the log', 'offset').equals([
      last - 2n,
      last - 1n,
      last,
      last + 1n,
      last + 2n,
    ]);
  },
});

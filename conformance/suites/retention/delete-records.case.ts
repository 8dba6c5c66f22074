import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { deleteRecords } from '../../testkit/admin/delete-records.ts';
import { eachRefusal } from '../../testkit/cluster/independent-refusals.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';
import { logStartOf, offsetsInResponse } from '../../testkit/records/fetches.ts';
import { offsetSpec } from '../../testkit/records/list-offsets.ts';
import { earliestOffset } from '../../testkit/records/retention.ts';

const maxInt64 = 2n ** 63n - 1n;

export default defineCase({
  id: 'retention/delete-records',
  why: 'Deleted records can no longer be read, and the request can be repeated.',
  checks: ['DRC-001', 'DRC-003', 'DRC-004', 'WIRE-021', 'LOF-002'],
  axes: { version: { api: 'DeleteRecords' } },
  minEvidence: { unchanged: 2, refused: 4 },

  async run(context) {
    // Delete more and more of twelve records, and repeat one deletion. Then try offsets outside the log,
    // which get error code 1 (OFFSET_OUT_OF_RANGE), and −1, which deletes all records.
    const { client, expect, evidence, axis, topicName } = context;
    const version = Number(axis.version);
    const topic = topicName();
    await client.createTopic(topic);
    for (let i = 0; i < 3; i++) await client.store(topic, 0, batch(records(4, await wallClock(client))));

    // At the base offset of a batch, inside a batch, at its last record, and at the log end offset.
    for (const target of [4n, 6n, 7n, 12n]) {
      const { errorCode, lowWatermark } = await deleteRecords(client, topic, target, { version });
      expect('DRC-001.1', errorCode, `error code of a deletion up to ${target}`).isError('NONE');
      expect('DRC-001.2', lowWatermark, `low watermark of a deletion up to ${target}`).atLeast(target);
      expect('DRC-001.1', await earliestOffset(context, topic), 'earliest offset', 'log-start').equals(
        target,
      );
      const { offset } = await client.listOffset(topic, 0, offsetSpec.earliest);
      if (lowWatermark >= target) expect('LOF-002.1', offset, 'offset of −2', 'offset').equals(target);
      const below = await client.fetch(topic, 0, target - 1n);
      expect('DRC-001.3', below.errorCode, `error code of a fetch at ${target - 1n}`).isError(
        'OFFSET_OUT_OF_RANGE',
      );
      const at = await client.eventually(
        async () => await client.fetch(topic, 0, target, { maxWaitMs: 0 }),
        (result) => target === 12n || result.errorCode !== NONE || result.batches.length > 0,
      );
      expect(
        'DRC-001.3',
        [at.errorCode, await logStartOf(client, topic, target)],
        `error code and log start of a fetch at ${target}`,
        ['error'],
      ).equals([NONE, target]);
      expect(
        'DRC-001.3',
        offsetsInResponse(at).includes(target),
        `it returns record ${target}`,
        'records',
      ).equals(target < 12n);
      await context.eachExample(target === 7n ? [7n, 0n] : [], async (again) => {
        const repeated = await deleteRecords(client, topic, again, { version });
        const answer = [repeated.errorCode, repeated.lowWatermark, await earliestOffset(context, topic)];
        expect('DRC-003', answer, `error, low watermark and start after another deletion up to ${again}`, [
          'error',
        ]).equals([0, 7n, 7n]);
        evidence('unchanged');
      });
    }

    const prepare = async (name: string): Promise<string> => {
      await client.createTopic(name);
      await client.store(name, 0, batch(records(12, await wallClock(client))));
      await deleteRecords(client, name, 6n, { version });
      return name;
    };
    await eachRefusal(context, prepare, [13n, maxInt64, -2n, -maxInt64], async (wrong, name) => {
      const start = await earliestOffset(context, name);
      const refused = await invalidRequest(
        'DRC-004',
        'DeleteRecords',
        deleteRecords(client, name, wrong, { version }),
      );
      const answer = [refused.errorCode, await earliestOffset(context, name)];
      expect('DRC-004.1', answer, `error and start after a deletion up to ${wrong}`, {
        compares: ['error'],
        api: 'DeleteRecords',
      }).equals([1, start]);
      if (refused.errorCode !== NONE)
        expect('WIRE-021', refused.lowWatermark, 'low watermark returned with an error').equals(-1n);
      evidence('refused');
      return refused.errorCode;
    });

    const other = topicName('all');
    await client.createTopic(other);
    await client.store(other, 0, batch(records(5, await wallClock(client))));
    const all = await deleteRecords(client, other, -1n, { version });
    const answer = [all.errorCode, all.lowWatermark, await earliestOffset(context, other)];
    expect('DRC-004.2', answer, 'error, low watermark and start after a deletion up to -1', ['error']).equals(
      [0, 5n, 5n],
    );
    await client.expectAlive();
  },
});

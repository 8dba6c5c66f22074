import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { invalidRequest } from '../../driver/endings.ts';
import { expectAppended, expectRefused, readEndOffset, wallClock } from '../../testkit/records/appends.ts';
import { batch, contents, records } from '../../testkit/records/batches.ts';
import { encodeMessage, messageSet, threeMessages } from '../../testkit/records/legacy-messages.ts';
import { joinBytes } from '../../wire/bytes.ts';

export default defineCase({
  id: 'legacy/lenient',
  why: 'Old clients send truncated messages, and some send format 2 in old versions.',
  checks: ['OLD-010', 'OLD-011'],
  until: '4.0',
  axes: { version: { api: 'Produce', to: 2 } },
  minEvidence: { appended: 2 },

  async run(context) {
    const { client, expect, axis, topicName } = context;
    const topic = topicName();
    const version = Number(axis.version);
    await client.createTopic(topic);
    const now = await wallClock(client);
    const cut = encodeMessage(1, { value: 'only an incomplete message', timestamp: now }).slice(0, 30);
    await context.eachExample(
      [
        ['no bytes', new Uint8Array(0)],
        ['a cut message', cut],
      ] as const,
      async ([what, bytes]) => {
        const result = await invalidRequest(
          'OLD-010',
          'Produce',
          client.produce(topic, 0, bytes, { version }),
        );
        expect('OLD-010', [result.errorCode, result.baseOffset], `code and base offset of ${what}`, [
          'error',
        ]).equals([NONE, -1n]);
      },
    );
    expect('OLD-010', await readEndOffset(client, topic), 'end of the log').equals(0n);
    const torn = joinBytes([messageSet(1, threeMessages(now)), cut]);
    await invalidRequest(
      'OLD-010',
      'Produce',
      expectAppended(context, 'OLD-010', topic, torn, { what: 'three messages and a cut one', version }),
    );
    expect('OLD-010', await readEndOffset(client, topic), 'end of the log').equals(3n);
    const modern = batch(records(2, now));
    await invalidRequest(
      'OLD-011',
      'Produce',
      expectAppended(context, 'OLD-011', topic, modern, { what: 'a batch of format 2', version }),
    );
    const stored = contents(await client.fetchAll(topic, 0)).slice(3);
    expect(
      'OLD-011',
      stored.map(({ value }) => value),
      'values of the batch',
    ).equals(['v0', 'v1']);
    const two = joinBytes([batch(records(1, now)), batch(records(1, now))]);
    await expectRefused(context, 'OLD-011', topic, two, { what: 'two batches of format 2', version });
    await client.expectAlive();
  },
});

import { defineCase } from '../../case.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

/** Well-formed topic ids that no topic has. */
const unknownIds = ['S6fzKX5hQ0eYdGkzcnV0dw', 'AAAAAAAAQAGAAAAAAAB3Aw'];

export default defineCase({
  id: 'produce/unknown-names',
  why: 'On these errors clients refresh their metadata and retry.',
  checks: ['PRD-025', 'PRD-029'],
  axes: { version: { api: 'Produce', from: 3 } },
  minEvidence: { refused: 3 },

  async run({ client, expect, axis, evidence, topicName, eachExample }) {
    const topic = topicName();
    const { topicId } = await client.createTopic(topic);
    const version = Number(axis.version);
    const bytes = batch(records(1, await wallClock(client)));
    const missing = topicName('missing');
    const byId = version >= 13;
    const known = byId ? { topicId } : { name: topic };
    const unknown = byId
      ? unknownIds.map((id) => ({ topicId: id }))
      : [{ name: missing }, { name: 'no/such topic' }];
    const targets = [
      { ...known, indexes: [1_000, -1] },
      ...unknown.map((name) => ({ ...name, indexes: [0] })),
    ];

    // Each topic alone, and then all in one request.
    await eachExample([...targets.map((target) => [target]), targets], async (together) => {
      const topicData = together.map(({ indexes, ...name }) => ({
        ...name,
        partitionData: indexes.map((index) => ({ index, records: bytes })),
      }));
      const body = { transactionalId: null, acks: 1, timeoutMs: 5_000, topicData };
      const { responses } = await client.call('Produce', version, body);

      for (const { indexes, ...name } of together)
        for (const index of indexes) {
          const named = Object.values(name)[0]!;
          const partition = responses
            .filter((entry) => (byId ? entry.topicId : entry.name) === named)
            .flatMap(({ partitionResponses }) => partitionResponses)
            .find((row) => row.index === index);
          const what = `${named} partition ${index}`;
          const code = unknownIds.includes(named) ? 'UNKNOWN_TOPIC_ID' : 'UNKNOWN_TOPIC_OR_PARTITION';
          expect('PRD-025.1', partition?.errorCode, `error code of ${what}`).isError(code);
          expect('PRD-029', partition?.baseOffset, `base offset of ${what}`).equals(-1n);
          expect('PRD-029', partition?.logAppendTimeMs, `log append time of ${what}`, 'time').equals(-1n);
          evidence('refused');
        }
    });
    const metadata = client.version('Metadata', 8);
    const everything = {
      topics: metadata === 0 ? [] : null,
      ...(metadata >= 4 && { allowAutoTopicCreation: false }),
    };
    const all = await client.call('Metadata', metadata, everything);
    const names = all.topics.map(({ name }) => name);
    expect('PRD-025.2', names.includes(missing), 'the missing topic was created').equals(false);
    await client.expectAlive();
  },
});

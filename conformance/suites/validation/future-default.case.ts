import { defineCase } from '../../case.ts';
import { configSources, describeConfigs, TOPIC } from '../../testkit/admin/configs.ts';
import { expectAppended, expectRefused, wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const hourMs = 3_600_000n;
const setting = 'message.timestamp.after.max.ms';

export default defineCase({
  id: 'validation/future-default',
  why: 'Since release 4.0 a producer with a wrong clock gets an error without any configuration.',
  checks: ['VAL-016'],
  since: '4.0',
  apis: { DescribeConfigs: 1 },
  minEvidence: { refused: 2, appended: 1 },

  async run(context) {
    const { client, expect, topicName, untestable } = context;
    const topic = topicName();
    await client.createTopic(topic);
    const source = (await describeConfigs(client, TOPIC, topic, [setting])).get(setting)?.configSource;
    if (source !== configSources.default) untestable(`the subject does not use the default of ${setting}`);
    const now = await wallClock(client);
    await context.eachExample([hourMs + 60_000n, 48n * hourMs], async (ahead) => {
      const what = `a record ${ahead} ms ahead`;
      const result = await expectRefused(context, 'VAL-016', topic, batch(records(1, now + ahead)), { what });
      expect('VAL-016', result.errorCode, `error code for ${what}`, { api: 'Produce' }).isError(
        'INVALID_TIMESTAMP',
      );
    });
    const within = batch(records(1, now + hourMs - 60_000n));
    await expectAppended(context, 'VAL-016', topic, within, { what: 'a record 59 minutes ahead' });
    await client.expectAlive();
  },
});

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import {
  type Change,
  changeConfigs,
  DELETE,
  requireSettings,
  SET,
  TOPIC,
  untilConfig,
  waitForConfig,
} from '../../testkit/admin/configs.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const errorCodes = { NONE: 0, MESSAGE_TOO_LARGE: 10 } as const;
const appendTime = { compares: 'time', api: 'Produce', field: 'logAppendTimeMs' } as const;

export default defineCase({
  id: 'config/takes-effect',
  why: 'Operators change settings to solve a current problem, without restarting the broker.',
  checks: ['CFG-014'],
  apis: { DescribeConfigs: 1, IncrementalAlterConfigs: 0, Produce: 3 },
  minEvidence: { produced: 4 },

  async run({ client, expect, evidence, topicName }) {
    await requireSettings(
      { client, topicName },
      { 'max.message.bytes': '1000', 'message.timestamp.type': 'LogAppendTime' },
    );
    const topic = topicName();
    const configs = { 'message.timestamp.type': 'CreateTime' };
    await client.createTopic(topic, { configs, subjectDefaults: true });
    const bytes = batch(records(20, (await wallClock(client)) - 60_000n));
    const produce = async (
      what: string,
      error: keyof typeof errorCodes,
      isStamped = false,
    ): Promise<bigint> => {
      // DescribeConfigs can show a value a moment before it applies.
      const { errorCode, logAppendTimeMs } = await client.eventually(
        async () => await client.produce(topic, 0, bytes),
        (result) => result.errorCode === errorCodes[error] && result.logAppendTimeMs >= 0n === isStamped,
      );
      expect('CFG-014', errorCode, what).isError(error);
      evidence('produced');
      return logAppendTimeMs;
    };
    const changeTo = async (change: Change, wanted: string): Promise<void> => {
      expect
        .undeclared(
          'PIPE-011',
          await changeConfigs(client, [[TOPIC, topic, [change]]]),
          'error codes',
          'error',
        )
        .equals([NONE])
        .orStop();
      await waitForConfig(client, 'CFG-007', [TOPIC, topic, change[0]], wanted);
    };
    const before = (await untilConfig(client, [TOPIC, topic, 'max.message.bytes'], () => true))?.value;
    await produce('before the change', 'NONE');
    await changeTo(['max.message.bytes', SET, String(bytes.length - 1)], String(bytes.length - 1));
    await produce('with max.message.bytes below the batch', 'MESSAGE_TOO_LARGE');
    await changeTo(['max.message.bytes', DELETE, null], String(before));
    const own = await produce('with the default again', 'NONE');
    expect('CFG-014', own, 'append time with CreateTime', appendTime).equals(-1n);
    await changeTo(['message.timestamp.type', SET, 'LogAppendTime'], 'LogAppendTime');
    const stamped = await produce('with LogAppendTime', 'NONE', true);
    expect('CFG-014', stamped, 'append time with LogAppendTime', appendTime).atLeast(0n);
  },
});

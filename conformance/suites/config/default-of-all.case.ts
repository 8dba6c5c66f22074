import { defineCase } from '../../case.ts';
import {
  BROKER,
  changeConfigs,
  clusterDefaultResource,
  DELETE,
  describeConfigs,
  setBrokerConfigs,
  TOPIC,
  waitForConfig,
} from '../../testkit/admin/configs.ts';
import { independently } from '../../testkit/cluster/independent-steps.ts';
import { wallClock } from '../../testkit/records/appends.ts';
import { batch, records } from '../../testkit/records/batches.ts';

const brokerLimit = 'message.max.bytes';
const topicLimit = 'max.message.bytes';

export default defineCase({
  id: 'config/default-of-all',
  why: 'A cluster-wide default also applies to existing topics.',
  checks: ['CFG-022'],
  apis: { DescribeConfigs: 1, IncrementalAlterConfigs: 0, Produce: 3 },
  // Cluster-wide defaults affect the topics of other cases, so this case has its own cluster.
  destructive: true,
  minEvidence: { produced: 3 },

  async run(context) {
    // Lower message.max.bytes for all brokers below the size of a batch. An existing topic refuses the batch,
    // unless it has a limit of its own. It accepts the batch again when the default is deleted.
    const { client, expect, evidence, topicName } = context;
    const [plain, own] = [topicName('plain'), topicName('own')];
    const bytes = batch(records(20, await wallClock(client)));
    await client.createTopic(plain, { subjectDefaults: true });
    await client.createTopic(own, { configs: { [topicLimit]: '100000' } });
    const produce = async (topic: string, what: string, error: string): Promise<void> => {
      const { errorCode } = await client.produce(topic, 0, bytes);
      expect('CFG-022.1', errorCode, what).isError(error);
      evidence('produced');
    };
    const before = (await describeConfigs(client, TOPIC, plain, [topicLimit])).get(topicLimit)?.value;
    const limit = String(bytes.length - 1);
    await setBrokerConfigs(client, clusterDefaultResource, { [brokerLimit]: limit });
    await waitForConfig(client, 'CFG-022', [TOPIC, plain, topicLimit], limit);
    await independently(
      context,
      () => produce(plain, 'a topic without a value of its own', 'MESSAGE_TOO_LARGE'),
      () => produce(own, 'a topic with a value of its own', 'NONE'),
    );
    await changeConfigs(client, [[BROKER, '', [[brokerLimit, DELETE, null]]]]);
    await waitForConfig(client, 'CFG-022', [TOPIC, plain, topicLimit], before);
    await produce(plain, 'after the setting was deleted', 'NONE');
    await client.expectAlive();
  },
});

import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { changeConfigs, DELETE, SET } from '../../testkit/admin/configs.ts';
import { listedBrokers } from '../../testkit/cluster/replicas.ts';

const GROUP = 32;
const setting = 'consumer.session.timeout.ms';

export default defineCase({
  id: 'config/listed-groups',
  why: 'A tool that describes all groups finds their names only in this list.',
  checks: ['CFG-044'],
  apis: { ListConfigResources: 1, IncrementalAlterConfigs: 0 },

  async run({ client, expect, topicName, untestable }) {
    const [group, topic] = [topicName('group'), topicName()];
    await client.createTopic(topic);
    const [code] = await changeConfigs(client, [[GROUP, group, [[setting, SET, '50000']]]]);
    if (code !== NONE) untestable(`the subject refuses ${setting}=50000 for a group`);
    const list = async (): Promise<unknown[]> => {
      const answer = await client.call('ListConfigResources', 1, { resourceTypes: [GROUP] });
      return asList(answer.configResources).map(({ resourceName }) => resourceName);
    };
    const names = await client.eventually(list, (found) => found.includes(group));
    await changeConfigs(client, [[GROUP, group, [[setting, DELETE, null]]]]);
    const known = [group, topic, ...(await listedBrokers(client)).map(String)];
    const listed = known.filter((name) => names.includes(name));
    expect('CFG-044', listed, 'listed names among those of a group, a topic and the brokers').equals([group]);
  },
});

import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import { existingTopics } from '../../testkit/admin/topics.ts';

const [noId, unusedId] = ['AAAAAAAAAAAAAAAAAAAAAA', 'AAAAAAAAAAAAAAAAAAAnEA'];

export default defineCase({
  id: 'controller/names-and-ids',
  why: 'A client finds the result of each deletion by the name or the id that it has sent.',
  checks: ['TOP-055'],
  apis: { DeleteTopics: 6 },

  async run({ client, expect, topicName }) {
    // One DeleteTopics names topics by name and by id. Three are deleted. An unknown name gets error 3, an
    // unknown id 100, and a name or id that comes twice INVALID_REQUEST (42), so that its topic stays.
    const created = async (suffix: string): Promise<{ name: string; id: string }> => {
      const name = topicName(suffix);
      await client.createTopic(name);
      return { name, id: await client.topicId(name) };
    };
    const [named, byId, alsoById, nameTwice, idTwice] = [
      await created('a'),
      await created('b'),
      await created('c'),
      await created('d'),
      await created('e'),
    ];
    const missing = topicName('missing');
    const topics = [
      ...[nameTwice.name, named.name, missing, nameTwice.name].map((name) => ({ name })),
      ...[idTwice.id, byId.id, unusedId, idTwice.id, alsoById.id].map((topicId) => ({ name: null, topicId })),
    ];
    const { responses } = await client.call('DeleteTopics', 6, { topics, timeoutMs: 15_000 });
    const results = asList(responses).map(
      ({ name, topicId, errorCode }) => `${name} ${topicId} ${errorCode}`,
    );
    const wanted = [
      ...[named, byId, alsoById].map(({ name, id }) => `${name} ${id} 0`),
      `${missing} ${noId} 3`,
      `null ${unusedId} 100`,
      `${nameTwice.name} ${noId} 42`,
      `null ${idTwice.id} 42`,
    ];
    expect('TOP-055', results.sort(), 'name, id and error code of each result').equals(wanted.sort());
    const all = [named, byId, alsoById, nameTwice, idTwice].map(({ name }) => name);
    expect('TOP-055', await existingTopics(client, all, 2), 'remaining topics').equals([
      nameTwice.name,
      idTwice.name,
    ]);
    await client.expectAlive();
  },
});

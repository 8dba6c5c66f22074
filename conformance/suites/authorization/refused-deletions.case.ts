import { UNKNOWN_TOPIC_OR_PARTITION } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { promised } from '../../driver/waits.ts';
import { expectNoEffect } from '../../testkit/cluster/no-effect.ts';
import { uuidOf } from '../../testkit/peers/fake-broker.ts';
import { Acls, aclApis, allow, metadataErrorOf, valuesAt } from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';

const noId = 'AAAAAAAAAAAAAAAAAAAAAA';

export default defineCase({
  id: 'authorization/refused-deletions',
  why: 'A user that may see a topic must be able to tell a missing permission from a wrong name.',
  checks: ['ACL-033'],
  needs: ['acls'],
  apis: { ...aclApis, DeleteTopics: 6 },

  async run(context) {
    const { client, security, topicName } = context;
    const [topic, missing] = [topicName(), topicName('missing')];
    const { topicId } = await client.createTopic(topic);
    const ann = await security.user();
    const asAnn = security.as(ann);
    const acls = new Acls(context);
    await acls.set(allow(ann, 'Describe', 'Topic', topic), allow(ann, 'Describe', 'Topic', missing));
    const errorOf = async (named: Tree): Promise<unknown> => {
      const topics = [{ name: null, topicId: noId, ...named }];
      return valuesAt(
        await asAnn.call('DeleteTopics', 6, { topics, timeoutMs: 30_000 }),
        'responses.errorCode',
      )[0];
    };
    await client.waitFor(
      promised('ACL-033', 'the Allow for Describe to take effect'),
      () => errorOf({ name: missing }),
      (errorCode) => errorCode === UNKNOWN_TOPIC_OR_PARTITION,
    );

    const rows: readonly (readonly [what: string, named: Tree, error: string])[] = [
      ['its name', { name: topic }, 'TOPIC_AUTHORIZATION_FAILED'],
      ['its id', { topicId }, 'TOPIC_AUTHORIZATION_FAILED'],
      ['a name that does not exist', { name: missing }, 'UNKNOWN_TOPIC_OR_PARTITION'],
      ['an id that does not exist', { topicId: uuidOf('no topic') }, 'UNKNOWN_TOPIC_ID'],
    ];
    await expectNoEffect(
      context,
      async () => await metadataErrorOf(client, topic),
      rows.map(([what, named, error]) => ({
        id: 'ACL-033',
        what: `DeleteTopics with ${what}`,
        error,
        send: () => errorOf(named),
      })),
    );
  },
});

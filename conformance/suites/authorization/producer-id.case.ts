import { defineCase } from '../../case.ts';
import type { Tree } from '../../wire/tree.ts';
import { Acls, aclApis, allow, deny, prefixed } from './acls.ts';

export default defineCase({
  id: 'authorization/producer-id',
  why: 'An idempotent producer must work with nothing but Write on its topic.',
  checks: ['ACL-014'],
  needs: ['acls'],
  apis: { ...aclApis, InitProducerId: 0 },
  since: '2.8',

  async run(context) {
    const { client, security, expect, topicName } = context;
    const topic = topicName();
    const ann = await security.user();
    const acls = new Acls(context);

    const body = { transactionalId: null, transactionTimeoutMs: 60_000 };
    const isRefused = async () =>
      (await security.as(ann).request('InitProducerId', client.version('InitProducerId'), body)).errorCode ===
      31;
    const write = (name: string): Tree => allow(ann, 'Write', 'Topic', name);
    const forbid = (name: string): Tree => deny(ann, 'Write', 'Topic', name);
    const trials = [
      ['Write on a topic that does not exist', [write(topic)], false],
      ['the same topic denied', [write(topic), forbid(topic)], true],
      ['Write on a prefix, and one name with it denied', [prefixed(write(topic)), forbid(topic)], false],
      [
        'Write on a prefix, and a shorter prefix denied',
        [prefixed(write(`${topic}-a`)), prefixed(forbid(topic))],
        true,
      ],
      [
        'Write on a prefix, and a longer prefix denied',
        [prefixed(write(topic)), prefixed(forbid(`${topic}-a`))],
        false,
      ],
      ['Write on a topic, and all topics denied', [write(topic), forbid('*')], true],
    ] as const;
    for (const [what, set, expected] of trials) {
      await acls.set(...set);
      expect(
        'ACL-014',
        await acls.soon(isRefused, expected),
        `InitProducerId is refused with ${what}`,
      ).equals(expected);
    }
  },
});

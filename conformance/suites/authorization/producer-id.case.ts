import { CLUSTER_AUTHORIZATION_FAILED } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import type { Acl } from '../../testkit/security/acls.ts';
import { Acls, aclApis, allow, deny, prefixed } from '../../testkit/security/acls.ts';

/** Reserved for documentation (RFC 5737): no client has it. */
const otherHost = '192.0.2.1';
const everybody = { principal: 'User:*' };

export default defineCase({
  id: 'authorization/producer-id',
  why: 'An idempotent producer must work with nothing but Write on its topic.',
  checks: ['ACL-014'],
  needs: ['acls'],
  apis: { ...aclApis, InitProducerId: 0 },
  since: '2.8',

  async run(context) {
    const { security, expect, topicName } = context;
    const topic = topicName();
    const ann = await security.user();
    const acls = new Acls(context);

    const body = { transactionalId: null, transactionTimeoutMs: 60_000 };
    const isRefused = async () =>
      (await security.as(ann).call('InitProducerId', body)).errorCode === CLUSTER_AUTHORIZATION_FAILED;
    const write = (name: string): Acl => allow(ann, 'Write', 'Topic', name);
    const forbid = (name: string): Acl => deny(ann, 'Write', 'Topic', name);
    // Ann's ACLs, and whether InitProducerId is then refused. She needs Write on some topic name that no Deny
    // covers.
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
      ['Write on all topics, and one denied', [write('*'), forbid(topic)], false],
      ['Write on a topic, and a prefix of it denied', [write(`${topic}-a`), prefixed(forbid(topic))], true],
      [
        'Write on two topics, and the first denied',
        [write(topic), write(`${topic}-a`), forbid(topic)],
        false,
      ],
      ['Read on a topic', [allow(ann, 'Read', 'Topic', topic)], true],
      [
        'All on a topic, and Read denied',
        [allow(ann, 'All', 'Topic', topic), deny(ann, 'Read', 'Topic', topic)],
        false,
      ],
      ['Write from another host', [{ ...write(topic), host: otherHost }], true],
      [
        'Write on a topic, denied from another host',
        [write(topic), { ...forbid(topic), host: otherHost }],
        false,
      ],
      [
        'Write on a topic, and All denied to all users',
        [write(topic), deny(everybody, 'All', 'Topic', topic)],
        true,
      ],
      ['Write on a topic for all users', [allow(everybody, 'Write', 'Topic', topic)], false],
    ] as const;
    await context.eachRequiredExample(trials, async ([what, set, expected]) => {
      await acls.set(...set);
      expect(
        'ACL-014.1',
        await acls.soon(isRefused, expected),
        `InitProducerId is refused with ${what}`,
      ).equals(expected);
    });
  },
});

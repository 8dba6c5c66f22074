import { errorName } from '../../../spec/protocol/errors.ts';
import { INVALID_TOPIC_EXCEPTION } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { metadataRequest, topicNamed } from '../../testkit/cluster/metadata.ts';

const impossible = ['', '.', '..', 'a b', 'a/b', 'ü', 'x'.repeat(250)];
/**
 * Other tests send the same names. If a broker accepts them, the order of the tests decides which wrong code
 * it returns, so all wrong codes are the same failure.
 */
const anyWrongCode = { compares: 'other', consequence: 'code', field: 'errorCode' } as const;

export default defineCase({
  id: 'metadata/impossible-names',
  why: 'With an "unknown topic" error a client would retry an invalid name for ever.',
  checks: ['META-012'],
  axes: { version: { api: 'Metadata' } },
  minEvidence: { names: impossible.length },
  mayDamage: true,

  async run({ client, expect, evidence, axis, topicName, eachExample }) {
    const version = Number(axis.version);
    const real = topicName();
    await client.createTopic(real);
    const asked = metadataRequest(version, [...impossible, real]);
    const bodies = version >= 4 ? [asked, { ...asked, allowAutoTopicCreation: true }] : [asked];
    await eachExample(bodies, async (body) => {
      const answer = await client.call('Metadata', version, body);
      for (const name of impossible) {
        const about = `error code of ${JSON.stringify(name).slice(0, 20)}`;
        const errorCode = topicNamed(answer, name)?.errorCode;
        const found = errorName(Number(errorCode)) ?? errorCode;
        const message = `${about} is ${found}, expected INVALID_TOPIC_EXCEPTION`;
        expect('META-012', errorCode, about, { ...anyWrongCode, message }).equals(INVALID_TOPIC_EXCEPTION);
        evidence('names');
      }
      expect(
        'META-012',
        topicNamed(answer, real)?.errorCode,
        'error code of a valid topic in the same request',
      ).isError('NONE');
    });
  },
});

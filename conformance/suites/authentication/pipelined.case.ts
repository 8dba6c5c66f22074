import { defineCase } from '../../case.ts';
import type { Reply } from '../../driver/client.ts';
import { plainMessage } from '../../driver/sasl/plain.ts';
import { brokersRequest, listsBrokers, saslApis } from './logins.ts';

const errorCodeOf = (reply: Reply): unknown => (reply.kind === 'answer' ? reply.body.errorCode : reply.kind);

export default defineCase({
  id: 'authentication/pipelined',
  why: 'The first request can be in the same packet as the last token.',
  checks: ['AUN-011'],
  needs: ['sasl'],
  apis: saslApis,

  async run({ security, expect }) {
    const { name, password } = await security.user('PLAIN');
    const connection = await security.connect();
    await connection.send('SaslHandshake', 1, { mechanism: 'PLAIN' });
    await connection.send('SaslAuthenticate', 1, { authBytes: plainMessage(name, password!) });
    await connection.send(...brokersRequest);

    expect('AUN-011', errorCodeOf(await connection.receive()), 'errorCode')
      .equals(0)
      .orStop();
    expect('AUN-011', errorCodeOf(await connection.receive()), 'errorCode')
      .equals(0)
      .orStop();
    expect('AUN-011', listsBrokers(await connection.receive()), 'Metadata is served').equals(true);
  },
});

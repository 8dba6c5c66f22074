import { defineCase } from '../../case.ts';
import { Reader } from '../../wire/reader.ts';
import { decodeResponse, encodeRequest } from '../../wire/request.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'metadata/unsupported-apiversions',
  why: 'A newer client learns from this response which version to use.',
  checks: ['META-001'],
  axes: { version: ['one above', 99, 32_767], body: ['sound', 'empty', 'garbage'] },
  minEvidence: { answered: 1 },

  async run({ client, expect, evidence, axis, recentExchanges }) {
    // Send ApiVersions (API key 18) in a version that the broker does not have. Whatever the body is, it must
    // answer in version 0 with UNSUPPORTED_VERSION and its own range, and keep the connection open.
    const plain = await client.call('ApiVersions', 0, {});
    const advertised = plain.apiKeys.find((row) => row.apiKey === 18);
    expect('META-001.1', advertised, 'entry of ApiVersions in its own response').isPresent().orStop();
    const version =
      axis.version === 'one above' ? (advertised?.maxVersion as number) + 1 : Number(axis.version);
    const header = { correlationId: 7, clientId: 'ktck', apiVersion: version };
    const sound = encodeRequest(
      'ApiVersions',
      3,
      { clientSoftwareName: 'x', clientSoftwareVersion: '1' },
      header,
    );
    // The header alone: key, version and correlation id (8), the client id (2 + 4), and the count of tags
    // (1).
    const cut = axis.body === 'sound' ? sound.length : 8 + 2 + 4 + 1;
    const garbage = axis.body === 'garbage' ? [0xff, 0xff, 0xff, 0xff, 0xff, 0xff] : [];

    const connection = await client.connect();
    await connection.sendFrame(Uint8Array.from([...sound.slice(0, cut), ...garbage]));
    const reply = await connection.receiveFrame();
    expect('META-001.1', reply, `response to ApiVersions v${version}`).isAnswer().orStop();
    if (reply.kind !== 'frame') return;
    // The error code follows the correlation id in every version. Without the error, the rest has another
    // format.
    const errorCode = new Reader(reply.frame, 4).int16();
    // The earlier response has no error either, and a report must not show it in place of this one.
    const after = recentExchanges().slice(0, 1);
    expect('META-001', errorCode, 'errorCode', { after }).isError('UNSUPPORTED_VERSION').orStop();
    const answer = decodeResponse('ApiVersions', 0, reply.frame);
    expect('META-001.1', answer.end, 'end of the response when read as version 0').equals(reply.frame.length);
    expect('META-001.1', answer.header.correlationId, 'correlation id').equals(7);
    const own = (answer.body.apiKeys as readonly Tree[]).find((row) => row.apiKey === 18);
    expect('META-001.1', own, 'entry of ApiVersions').equals(advertised);
    evidence('answered');
    expect(
      'META-001.2',
      await connection.tryRequest('ApiVersions', 0, {}),
      'the same connection afterwards',
    ).isAnswer();
  },
});

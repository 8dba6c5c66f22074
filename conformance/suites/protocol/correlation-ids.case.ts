import { defineCase } from '../../case.ts';
import { unexpected } from '../../driver/endings.ts';
import { fittingHeaderText } from '../../driver/responses/framing.ts';
import { numberRange } from '../../testkit/cluster/number-range.ts';
import { sendOnNewConnection, validPayload } from '../../testkit/cluster/raw-requests.ts';
import { decodeResponse } from '../../wire/request.ts';

export default defineCase({
  id: 'protocol/correlation-ids',
  why: 'Clients match responses to requests by the correlation id.',
  checks: ['WIRE-004'],
  axes: {
    correlationId: [0, 1, -1, -2_147_483_648, 2_147_483_647, 0x01020304],
    api: ['ApiVersions', 'Metadata'],
  },
  minEvidence: { answers: 1 },

  async run({ client, expect, evidence, axis, eachExample }) {
    const api = String(axis.api);
    const correlationId = Number(axis.correlationId);
    const range = client.versions(api) ?? { min: 0, max: client.version(api) };
    await eachExample(numberRange(range.min, range.max + 1), async (version) => {
      const reply = await sendOnNewConnection(client, validPayload(api, version, { correlationId }));
      expect('WIRE-004.1', reply, `${api} v${version}`).isAnswer();
      if (reply.kind !== 'frame') return;
      const sent = new DataView(reply.frame.buffer, reply.frame.byteOffset).getInt32(0);
      expect('WIRE-004.1', sent, `correlation id in the response to ${api} v${version}`).equals(
        correlationId,
      );
      expect(
        'WIRE-004.2',
        hasRightHeader(api, version, reply.frame),
        `whether the response to ${api} v${version} has the header of this version`,
      ).equals(true);
      evidence('answers');
    });
  },
});

/** A response that fits neither header has a wrong body, which ends the case. */
function hasRightHeader(api: string, version: number, frame: Uint8Array): boolean {
  try {
    decodeResponse(api, version, frame);
    return true;
  } catch (error) {
    if (fittingHeaderText(api, version, frame) !== '') return false;
    return unexpected(
      'undecodable',
      `the response to ${api} v${version} cannot be read: ${(error as Error).message}`,
    );
  }
}

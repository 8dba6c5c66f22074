import { defineCase } from '../../case.ts';
import { isRefusal, sendOnNewConnection, validPayload } from '../../testkit/cluster/raw-requests.ts';

export default defineCase({
  id: 'protocol/cut-bodies',
  why: 'The broker must not guess the missing part of an incomplete request.',
  checks: ['WIRE-015', 'WIRE-006'],
  axes: {
    api: [
      'Metadata',
      'Produce',
      'Fetch',
      'ListOffsets',
      'CreateTopics',
      'DeleteTopics',
      'InitProducerId',
      'FindCoordinator',
    ],
  },

  async run({ client, expect, axis, eachExample }) {
    const api = String(axis.api);
    // If the subject does not offer the API, the case ends as inapplicable.
    const range = client.versions(api) ?? { min: 0, max: client.version(api) };
    // The last byte of a flexible body is its count of tagged fields, else a part of the last field.
    await eachExample([Math.max(range.min, api === 'Produce' ? 3 : 0), range.max], async (version) => {
      const whole = validPayload(api, version);
      const reply = await sendOnNewConnection(client, whole.slice(0, -1));
      const about = `${api} v${version} without its last byte`;
      expect('WIRE-015', reply, about).holds(
        isRefusal,
        'a closed connection, or a response with an error code',
      );
      expect('WIRE-006', reply, about).isClosed();
    });
    const cutHeader = await sendOnNewConnection(client, validPayload(api, range.max).slice(0, 12));
    expect('WIRE-015', cutHeader, `${api} that ends inside its client id`).holds(
      isRefusal,
      'a closed connection, or a response with an error code',
    );
    await client.expectAlive();
  },
});

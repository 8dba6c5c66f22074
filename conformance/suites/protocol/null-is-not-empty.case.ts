import { defineCase } from '../../case.ts';
import { inapplicable } from '../../driver/endings.ts';
import {
  bodyStart,
  expectMalformed,
  joinFrame,
  sendOnNewConnection,
  validPayload,
} from '../../testkit/cluster/raw-requests.ts';
import { headerVersion } from '../../wire/request.ts';

/** The position of the topics array in the body, and the last version in which it must not be null. */
const arrays: Readonly<Record<string, { at: (version: number) => number; until: number }>> = {
  Metadata: { at: () => 0, until: 0 },
  CreateTopics: { at: () => 0, until: 99 },
  DeleteTopics: { at: () => 0, until: 99 },
  ListOffsets: { at: (version) => (version >= 2 ? 5 : 4), until: 99 },
};

export default defineCase({
  id: 'protocol/null-is-not-empty',
  why: 'Null in a field that does not allow it is malformed, not empty.',
  checks: ['WIRE-025', 'WIRE-006'],
  axes: { api: Object.keys(arrays), end: ['lowest', 'highest'] },
  minEvidence: { refused: 1 },

  async run({ client, expect, evidence, axis }) {
    // Replace the topics array of a valid request by null: -1 as an int32, or 0 in a flexible version. The
    // broker must reject it.
    const api = String(axis.api);
    const range = client.versions(api);
    const { at, until } = arrays[api]!;
    if (!range || range.min > until)
      return inapplicable(`the subject offers no version of ${api} whose array must not be null`);
    const version = axis.end === 'lowest' ? range.min : Math.min(range.max, until);
    const whole = validPayload(api, version);
    const start = bodyStart(api, version) + at(version);
    const nothing = headerVersion(api, 'Request', version) === 2 ? [0] : [0xff, 0xff, 0xff, 0xff];
    const reply = await sendOnNewConnection(
      client,
      joinFrame(whole.slice(0, start), nothing, whole.slice(start + nothing.length)),
    );
    if (expectMalformed(expect, 'WIRE-025', reply, `${api} v${version} with null topics`))
      evidence('refused');
    await client.expectAlive();
  },
});

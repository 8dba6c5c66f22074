import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { createLedTogether } from '../../testkit/cluster/one-leader.ts';
import { fetchInSession, openFetchSession } from '../../testkit/records/fetch-session.ts';
import { fillPartition } from '../../testkit/records/fetches.ts';

export default defineCase({
  id: 'fetch-sessions/refusals-change-nothing',
  why: 'A late copy of an old request must not move, add or remove the partitions of a session.',
  checks: ['FSN-024'],
  apis: { Fetch: 7 },

  async run(context) {
    // A session reads two topics at offset 1, and expects epoch 2. A refused Fetch tries to move one to
    // offset 0, forget the other and add a third. The next response must show none of these changes.
    const { client, expect, untestable, eachExample } = context;
    const [moved, forgotten, added] = await createLedTogether(context, ['moved', 'forgotten', 'added']);
    for (const topic of [moved, forgotten, added]) {
      await fillPartition(client, topic, { batches: 2, recordsEach: 1 });
    }
    const changes = {
      read: [
        { topic: moved, offset: 0n },
        { topic: added, offset: 0n },
      ],
      forget: [{ topic: forgotten }],
    };
    const refusals = [
      { what: 'an earlier epoch', epoch: 1 },
      { what: 'a later epoch', epoch: 3 },
      ...(client.version('Fetch') >= 13 ? [{ what: 'topic ids', epoch: 2, version: 13 }] : []),
    ];
    let continued = 0;
    await eachExample(refusals, async ({ what, epoch, ...version }) => {
      const read = [moved, forgotten].map((topic) => ({ topic, offset: 1n }));
      const session = await openFetchSession(client, untestable, { read });
      await session.fetch();
      const refused = await fetchInSession(client, { id: session.id, epoch }, { ...changes, ...version });
      const next = await session.fetch();
      await session.close();
      // Other requirements say that the Fetch is refused, and whether the session goes on.
      if (refused.errorCode === NONE || next.errorCode !== NONE) return;
      continued++;
      const found = [moved, forgotten, added].map(
        (topic) => next.partitions.get(`${topic}-0`)?.offsets ?? [],
      );
      expect(
        'FSN-024',
        found,
        `offsets of the three partitions after a Fetch with ${what}`,
        'records',
      ).equals([[1n], [1n], []]);
    });
    if (continued === 0) untestable('the broker continues no session after it has refused a Fetch');
  },
});

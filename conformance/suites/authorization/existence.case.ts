import { defineCase } from '../../case.ts';
import { aclApis, valuesAt } from '../../testkit/security/acls.ts';
import { clientRows } from './permission-table.ts';
import { createResources, rowName, trialOf, versionsOf } from './row-requests.ts';

export default defineCase({
  id: 'authorization/existence',
  why: 'A user without permissions must not learn from refusals which names are in use.',
  checks: ['ACL-011'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    // A user without ACLs sends each request of permission-table.ts about a topic or group twice: for a name
    // that exists and for one that does not. The errors must be equal. A request by topic id must not reveal
    // the name.
    const { client, security, expect, topicName } = context;
    const existing = await createResources(context);
    const missing = { ...existing, topic: topicName('missing'), groupId: topicName('no-group') };
    const ann = security.as(await security.user());
    // The last versions that identify a topic by its name instead of its id.
    const lastByName: Readonly<Record<string, number>> = {
      Produce: 12,
      Fetch: 12,
      OffsetCommit: 9,
      OffsetFetch: 9,
    };
    await context.eachExample(clientRows, async (row) => {
      const [type] = row.needs.map(([, on]) => on);
      const version = versionsOf(client, row).findLast((one) => one <= (lastByName[row.api] ?? one));
      if (version === undefined || row.form === 'by id' || (type !== 'Topic' && type !== 'Group')) return;
      const codes = await trialOf(ann, row, missing, version, type).send();
      expect(
        'ACL-011.1',
        codes,
        `error codes of ${rowName(row)} for a name that does not exist`,
        'error',
      ).equals(await trialOf(ann, row, existing, version, type).send());
    });
    const byId = { topics: [{ name: null, topicId: existing.topicId }] };
    if ((client.versions('Metadata')?.max ?? 0) >= 12) {
      const response = await ann.call('Metadata', 12, byId);
      expect(
        'ACL-011.2',
        valuesAt(response, 'topics.name').filter(Boolean),
        'names in Metadata by id',
      ).equals([]);
    }
    if ((client.versions('DeleteTopics')?.max ?? 0) >= 6) {
      const response = await ann.call('DeleteTopics', 6, { ...byId, timeoutMs: 30_000 });
      expect(
        'ACL-011.2',
        valuesAt(response, 'responses.name').filter(Boolean),
        'names in DeleteTopics by id',
      ).equals([]);
    }
  },
});

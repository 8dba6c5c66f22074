import { NONE } from '../../../spec/protocol/generated/error-codes.ts';
import { defineCase } from '../../case.ts';
import { asList } from '../../driver/client/destinations.ts';
import {
  Acls,
  aclApis,
  aclTexts,
  allow,
  deny,
  everyAclFilter,
  filterFor,
  prefixed,
  valuesAt,
} from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'authorization/create-and-delete',
  why: 'Tools that reconcile ACLs create and delete the same ones again and again.',
  checks: ['ACL-020', 'ACL-023'],
  needs: ['acls'],
  apis: aclApis,
  axes: { version: { api: 'CreateAcls', from: 1 } },

  async run(context) {
    // Create four ACLs, one of them three times; each is stored once. Then delete with three filters: one for
    // a single ACL, one for all of Ann's, and one that matches nothing. Only Bob's ACL remains.
    const { client, expect, axis, topicName } = context;
    const name = topicName();
    const [ann, bob] = [{ principal: `User:${name}-ann` }, { principal: `User:${name}-bob` }];
    const acls = new Acls(context);

    const version = Number(axis.version);
    const [read, write] = [
      allow(ann, 'Read', 'Topic', name),
      { ...prefixed(deny(ann, 'Write', 'Group', name)), host: '192.0.2.1' },
    ];
    const denied = deny(ann, 'Read', 'Topic', name);
    const other = allow(bob, 'Read', 'Topic', name);
    const listed = async (expected: readonly Tree[]) =>
      await client.eventually(
        async () => await acls.listed({ resourceNameFilter: name }),
        (texts) => String(texts) === String(aclTexts(expected)),
      );
    for (const creations of [
      [read, write, read],
      [read, denied, other],
    ]) {
      const created = await client.call('CreateAcls', version, { creations });
      expect(
        'ACL-020.1',
        valuesAt(created, 'results.errorCode'),
        'error codes of CreateAcls',
        'error',
      ).equals(creations.map(() => 0));
    }
    const all = [read, write, denied, other];
    expect('ACL-020.2', await listed(all), 'ACLs in DescribeAcls')
      .equals(aclTexts(all))
      .orStop();

    const filters = [
      filterFor(read),
      { ...everyAclFilter, principalFilter: ann.principal },
      filterFor({ ...other, operation: 4 }),
    ];
    const deleted = asList(
      (await client.call('DeleteAcls', client.version('DeleteAcls', version), { filters })).filterResults,
    );
    expect(
      'ACL-023.1',
      deleted.map(({ errorCode }) => errorCode),
      'error codes of the filters',
      'error',
    ).equals([NONE, NONE, NONE]);
    const matched = deleted.map(({ matchingAcls }) => aclTexts(asList(matchingAcls)));
    // ZooKeeper mode lists an ACL only for the first filter that matches it.
    expect('ACL-023.1', [...new Set(matched.flat())].sort(), 'ACLs that the filters list').equals(
      aclTexts([read, write, denied]),
    );
    expect('ACL-023.2', matched[2], 'ACLs of a filter that matches none').equals([]);
    expect('ACL-023.1', await listed([other]), 'ACLs afterwards').equals(aclTexts([other]));
  },
});

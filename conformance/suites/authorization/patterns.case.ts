import { defineCase } from '../../case.ts';
import { Acls, aclApis, allow, metadataErrorOf, prefixed } from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'authorization/patterns',
  why: 'An ACL must apply to the resources of its pattern, and to no others.',
  checks: ['ACL-001', 'ACL-002'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    // Give Ann ACLs with literal, prefixed and wildcard patterns, and see which topic names she may describe.
    const { security, expect, topicName } = context;
    const ann = await security.user();
    const acls = new Acls(context);

    const name = (suffix: string): string => `${topicName()}-${suffix}`;
    const expectVisible = async (
      requirement: 'ACL-001' | 'ACL-002',
      why: string,
      bySuffix: Readonly<Record<string, boolean>>,
    ): Promise<void> => {
      await context.eachExample(Object.entries(bySuffix), async ([suffix, isAllowed]) => {
        // The topics do not exist, so an allowed name gets UNKNOWN_TOPIC_OR_PARTITION (3), and any other
        // TOPIC_AUTHORIZATION_FAILED (29).
        const expected = isAllowed ? 3 : 29;
        const errorCode = await acls.soon(
          async () => await metadataErrorOf(security.as(ann), name(suffix)),
          expected,
        );
        const meaning = {
          compares: 'error',
          ...(errorCode === 3 && { consequence: 'accepted' as const }),
        } as const;
        const outcome = expect(
          requirement,
          errorCode,
          `error code of Metadata for …-${suffix} ${why}`,
          meaning,
        ).equals(expected);
        // If the broker allows everything or nothing, the later checks of patterns would show nothing.
        if (requirement === 'ACL-001' && [3, 29].includes(Number(errorCode))) outcome.orStop();
      });
    };
    await expectVisible('ACL-001', 'without ACLs', { ab: false });
    const bob = await security.user();
    await acls.set(
      allow(bob, 'All', 'Topic', name('ab')),
      allow(ann, 'All', 'Group', name('ab')),
      allow(ann, 'All', 'Cluster'),
    );
    await expectVisible('ACL-001', 'with ACLs for another user, a group and the cluster', { ab: false });

    await acls.set(allow(ann, 'Describe', 'Topic', name('ab')), allow(ann, 'Describe', 'Topic', name('x*')));
    await expectVisible('ACL-001', 'with an Allow', { ab: true });
    await expectVisible('ACL-002', 'with the literal names …-ab and …-x*', {
      a: false,
      abc: false,
      AB: false,
      xy: false,
    });

    await acls.set(
      prefixed(allow(ann, 'Describe', 'Topic', name('ab'))),
      prefixed(allow(ann, 'Describe', 'Topic', '*')),
    );
    await expectVisible('ACL-002', 'with the prefixes …-ab and *', {
      abc: true,
      ab: true,
      a: false,
      cab: false,
    });

    const onPrefix = (suffix: string): Tree => prefixed(allow(ann, 'Describe', 'Topic', name(suffix)));
    await acls.set(onPrefix('ab'), onPrefix('cd'), onPrefix('efg'));
    await acls.set(onPrefix('cd'), onPrefix('efg'));
    await expectVisible('ACL-002', 'after the deletion of the first of three prefixes', {
      abc: false,
      cde: true,
      efgh: true,
    });

    await acls.set(allow(ann, 'Describe', 'Topic', '*'));
    await expectVisible('ACL-002', 'with the literal name *', { any: true });
  },
});

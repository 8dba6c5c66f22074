import { defineCase } from '../../case.ts';
import { Acls, aclApis, allow, describeError, prefixed } from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'authorization/patterns',
  why: 'An ACL must apply to the resources of its pattern, and to no others.',
  checks: ['ACL-001', 'ACL-002'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    const { security, expect, topicName } = context;
    const ann = await security.user();
    const acls = new Acls(context);

    const name = (suffix: string): string => `${topicName()}-${suffix}`;
    const expectVisible = async (
      requirement: 'ACL-001' | 'ACL-002',
      suffix: string,
      isAllowed: boolean,
      why: string,
    ): Promise<void> => {
      // The topics do not exist: a user who may describe them is told so.
      const expected = isAllowed ? 3 : 29;
      const errorCode = await acls.soon(
        async () => await describeError(security.as(ann), name(suffix)),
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
      // Patterns show no effect where everything is allowed, or nothing.
      if (requirement === 'ACL-001' && [3, 29].includes(Number(errorCode))) outcome.orStop();
    };
    await expectVisible('ACL-001', 'ab', false, 'without ACLs');
    const bob = await security.user();
    await acls.set(
      allow(bob, 'All', 'Topic', name('ab')),
      allow(ann, 'All', 'Group', name('ab')),
      allow(ann, 'All', 'Cluster'),
    );
    await expectVisible('ACL-001', 'ab', false, 'with ACLs for another user, a group and the cluster');

    await acls.set(allow(ann, 'Describe', 'Topic', name('ab')), allow(ann, 'Describe', 'Topic', name('x*')));
    await expectVisible('ACL-001', 'ab', true, 'with an Allow');
    await context.eachRequiredExample(['a', 'abc', 'AB', 'xy'], async (suffix) => {
      await expectVisible('ACL-002', suffix, false, 'with the literal names …-ab and …-x*');
    });

    await acls.set(
      prefixed(allow(ann, 'Describe', 'Topic', name('ab'))),
      prefixed(allow(ann, 'Describe', 'Topic', '*')),
    );
    await context.eachRequiredExample(['abc', 'ab', 'a', 'cab'], async (suffix) => {
      await expectVisible('ACL-002', suffix, suffix.startsWith('ab'), 'with the prefixes …-ab and *');
    });

    const onPrefix = (suffix: string): Tree => prefixed(allow(ann, 'Describe', 'Topic', name(suffix)));
    await acls.set(onPrefix('ab'), onPrefix('cd'), onPrefix('efg'));
    await acls.set(onPrefix('cd'), onPrefix('efg'));
    await context.eachRequiredExample(['abc', 'cde', 'efgh'], async (suffix) => {
      await expectVisible(
        'ACL-002',
        suffix,
        suffix !== 'abc',
        'after the deletion of the first of three prefixes',
      );
    });

    await acls.set(allow(ann, 'Describe', 'Topic', '*'));
    await expectVisible('ACL-002', 'any', true, 'with the literal name *');
  },
});

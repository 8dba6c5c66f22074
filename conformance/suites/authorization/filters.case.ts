import { defineCase } from '../../case.ts';
import { Acls, aclApis, aclTexts, allow, deny, patternTypes, prefixed } from '../../testkit/security/acls.ts';
import type { Tree } from '../../wire/tree.ts';

export default defineCase({
  id: 'authorization/filters',
  why: 'A filter that matches too much deletes ACLs that protect other resources.',
  checks: ['ACL-021'],
  needs: ['acls'],
  apis: aclApis,

  async run(context) {
    const { expect, topicName } = context;
    const name = topicName();
    const [ann, bob] = [{ principal: `User:${name}-ann` }, { principal: `User:${name}-bob` }];
    const acls = new Acls(context);

    const literal = allow(ann, 'Read', 'Topic', name);
    const samePrefix = prefixed(allow(ann, 'All', 'Topic', name));
    const shorterPrefix = prefixed(deny(ann, 'Write', 'Topic', name.slice(0, -1)));
    const wildcard = { ...allow(ann, 'Write', 'Topic', '*'), host: '192.0.2.1' };
    const group = allow(ann, 'Read', 'Group', name);
    const ofBob = allow(bob, 'Read', 'Topic', name);
    const others = [
      allow({ principal: 'User:*' }, 'Read', 'Topic', name),
      allow(bob, 'Read', 'Topic', name.slice(0, -1)),
      prefixed(allow(bob, 'Read', 'Topic', `${name}-longer`)),
      prefixed(allow(bob, 'Read', 'Topic', '*')),
    ];
    await acls.set(literal, samePrefix, shorterPrefix, wildcard, group, ofBob, ...others);
    const named = { resourceTypeFilter: 2, resourceNameFilter: name };
    // Filters for DescribeAcls, and the ACLs that each matches. A filter is for Ann unless it names Bob.
    const trials: readonly (readonly [string, Tree, readonly Tree[]])[] = [
      ['the principal', {}, [literal, samePrefix, shorterPrefix, wildcard, group]],
      ['a literal name', { ...named, patternTypeFilter: patternTypes.literal }, [literal]],
      ['a name of any pattern type', named, [literal, samePrefix]],
      [
        'all that apply to a name',
        { ...named, patternTypeFilter: patternTypes.match },
        [literal, samePrefix, shorterPrefix, wildcard],
      ],
      [
        'a name among patterns that do not apply to it',
        { ...named, patternTypeFilter: patternTypes.match, principalFilter: bob.principal },
        [ofBob],
      ],
      ['a prefix by its name', { ...named, patternTypeFilter: patternTypes.prefixed }, [samePrefix]],
      ['all prefixes', { patternTypeFilter: patternTypes.prefixed }, [samePrefix, shorterPrefix]],
      ['groups', { resourceTypeFilter: 3 }, [group]],
      ['Read', { operation: 3 }, [literal, group]],
      ['Describe', { operation: 8 }, []],
      ['Deny', { permissionType: 2 }, [shorterPrefix]],
      ['a host', { hostFilter: '192.0.2.1' }, [wildcard]],
      ['an empty name', { resourceNameFilter: '' }, []],
    ];
    await context.eachExample(trials, async ([what, filter, expected]) => {
      const listed = await acls.listed({ principalFilter: ann.principal, ...filter });
      expect('ACL-021', listed, `ACLs that a filter for ${what} matches`).equals(aclTexts(expected));
    });
  },
});

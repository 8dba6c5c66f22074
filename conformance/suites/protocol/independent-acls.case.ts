/**
 * Sends each entry of CreateAcls or DeleteAcls alone, and then all in one request. The results must be the
 * same.
 */
import { defineCase } from '../../case.ts';
import { type Acl, Acls, aclApis, allow, filterFor } from '../../testkit/security/acls.ts';
import { compareEntries } from './compare-entries.ts';
import type { EntryList } from './entry-lists.ts';

const aclOn = (topic: string): Acl => allow({ principal: `User:${topic}` }, 'Read', 'Topic', topic);

const aclLists: Readonly<Record<string, EntryList>> = {
  DeleteAcls: {
    versions: [1, 3],
    changes: true,
    unnamedResults: 'filterResults',
    async prepare(context, name) {
      await new Acls(context).set(aclOn(name('one')), aclOn(name('two')));
      return {
        entries: ['one', 'missing', 'two'].map(name).map(aclOn).map(filterFor),
        body: (filters) => ({ filters }),
      };
    },
  },
  CreateAcls: {
    versions: [1, 3],
    changes: true,
    unnamedResults: 'results',
    async prepare(context, name) {
      await new Acls(context).set(aclOn(name('old')));
      return {
        entries: [aclOn(name('old')), { ...aclOn(name('invalid')), resourceName: '' }, aclOn(name('new'))],
        body: (creations) => ({ creations }),
      };
    },
  },
};

export default defineCase({
  id: 'protocol/independent-acls',
  why: 'Tools create and delete many ACLs in one request, and find the result of each by its position.',
  checks: ['RSP-022'],
  needs: ['acls'],
  apis: aclApis,
  axes: { api: Object.keys(aclLists) },

  run: async (context) => await compareEntries(context, aclLists),
});

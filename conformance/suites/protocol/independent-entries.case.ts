/**
 * Sends each entry of a request (a topic, partition or group) alone, and then all in one request. The results
 * and effects must be the same.
 */
import { defineCase } from '../../case.ts';
import { compareEntries } from './compare-entries.ts';
import { entryLists } from './entry-lists.ts';

export default defineCase({
  id: 'protocol/independent-entries',
  why: 'A broker that decides once for a whole request passes every case that sends one entry at a time.',
  checks: ['RSP-022'],
  axes: { api: Object.keys(entryLists) },

  run: async (context) => await compareEntries(context, entryLists),
});

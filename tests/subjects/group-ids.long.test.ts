/**
 * Goal    no case takes a topic name for a group id, which would be only ASCII.
 * Method  the requests of the cases on the simulated reference. Without `KTCK_ALL_CASES=1`, a third of the
 *         cheap cases that declare an API of groups run.
 */
import { expect, test } from 'vitest';
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import { unlessInvalid } from '../../conformance/mutants/messages/limitation.ts';
import { decodeRequest } from '../../conformance/wire/request.ts';
import {
  allProfiles,
  briefSuite,
  everyNth,
  isCheap,
  isThorough,
  limits,
  simRun,
} from '../support/sim-run.ts';

/** Emulated clients do what the real applications do, and the probe of versions must not fail for an id. */
const usesAscii = ({ id }) => /\/(known-clients|recorded-requests|usable-versions)$/.test(id);
const isQuick = (each) =>
  isCheap(each) &&
  !each.isDrawn &&
  Object.keys(each.apis ?? {}).some((api) => /Group|Offset(Commit|Fetch|sToTxn)/.test(api));

function groupIdsIn(frame) {
  const request = unlessInvalid(() => decodeRequest(Buffer.from(frame, 'base64').subarray(4)));
  const { groupId, groupIds, groupsNames, groups = [] } = request?.body ?? {};
  return [groupId, groupIds, groupsNames, groups.map((each) => each.groupId ?? each)].flat().filter(Boolean);
}

test('the group ids of cases are not only ASCII', limits, async () => {
  const inner = await openSimulated(allProfiles);
  const ids = new Set();
  const call = (name, args) => {
    if (name === 'wire.send') for (const id of groupIdsIn(args.bytes)) ids.add(id);
    return inner.call(name, args);
  };
  const cases = (await briefSuite()).filter((each) => !usesAscii(each) && (isThorough || isQuick(each)));
  await simRun({ ...inner, call }, everyNth(3, cases));
  expect(ids.size).toBeGreaterThan(10);
  // Such an id has the name of its case after the prefix of the run.
  expect([...ids].filter((id) => /^ktck-[ -~]+$/.test(id))).toEqual([]);
});

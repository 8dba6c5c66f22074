/** Tests which findings of a soak a baseline covers. */
import { expect, test } from 'vitest';
import { History } from './history.ts';
import { SoakVerdict } from './soak-verdict.ts';

const baseline = {
  failures: [
    { requirement: 'GUA-021', diagnosis: 'got 45 OUT_OF_ORDER_SEQUENCE_NUMBER', cases: ['a/one'] },
    { requirement: 'LOF-003', diagnosis: 'wrong value', cases: ['a/two'] },
  ],
  checks: { 'a/two': { 'LOF-003 the offset': 'offset' } },
};
const refusal = (actual) => ({
  requirement: 'GUA-021',
  consequence: 'error',
  difference: { kind: 'error', actual },
});
const lookup = (consequence) => ({ requirement: 'LOF-003', consequence });

test.each([
  ['another error', refusal('OUT_OF_ORDER_SEQUENCE_NUMBER'), refusal('UNKNOWN_SERVER_ERROR')],
  ['a worse consequence', lookup('offset'), lookup('stall')],
  ['wrong records', lookup('offset'), lookup('records')],
])('a row covers its failure, but not %s of the same requirement', (_, recorded, other) => {
  const history = new History(1);
  history.note({ ...recorded, message: 'recorded' });
  history.note({ ...other, message: 'other' });
  expect(new SoakVerdict({}, history, { baseline }).decide()).toMatchObject({
    known: [`${recorded.requirement}: recorded`],
    problems: [`${other.requirement}: other`],
  });
});

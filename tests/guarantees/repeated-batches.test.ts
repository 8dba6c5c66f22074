/** Tests which requirement the workload names when a broker stores a repeated batch again. */
import { expect, test } from 'vitest';
import { plainState } from '../../conformance/faults/state-table.ts';
import { KnownLog } from '../../conformance/faults/workload/known-log.ts';
import { afterLoss, afterRestart } from '../../conformance/faults/workload/rules.ts';

test.each([
  [undefined, 'IDM-007', afterRestart('RCV-001')],
  ['FET-015', 'IDM-007', afterRestart('RCV-001')],
  ['GUA-015', 'GUA-020', afterLoss()],
  ['GUA-017', 'GUA-017', afterLoss()],
])(
  'a record that %s keeps violates %s at another offset, and nothing at its own',
  (requirement, violated, rules) => {
    const failed = [];
    const check = (id, _what, actual, expected) => actual !== expected && failed.push(id);
    const log = Object.assign(new KnownLog({ topic: 't', index: 0 }, plainState, [1], { check }), { rules });
    const batch = { acks: -1, offset: 0n, records: [{ value: 'v' }] };
    log.promised.set(0n, { value: 'v', requirement });
    log.acknowledge(batch, 0n);
    expect(failed).toEqual([]);
    log.acknowledge(batch, 1n);
    expect(failed).toEqual([violated]);
  },
);

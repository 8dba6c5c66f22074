import { expect, test, vi } from 'vitest';
import { batchOf, put, record, T0 } from '../../testing/disk-log.ts';
import { GroupRig } from '../../testing/group-rig.ts';
import { GROUP_TOPIC } from '../groups/group-coordinator.ts';

test('a coordinator logs that it leaves out a record that it cannot read', () => {
  const rig = new GroupRig();
  const { logs } = rig.replicas.replicas;
  const warn = vi.spyOn(logs, 'warn');
  const truncatedKey = '\u0000\u0001\u0000';
  put(logs.get(GROUP_TOPIC, 0)!, batchOf([record('value', T0, truncatedKey)]));
  rig.restarted();
  rig.advance(100);
  expect(warn.mock.calls).toEqual([
    [expect.stringContaining(`${GROUP_TOPIC}-0 has records that cannot be read`)],
  ]);
});

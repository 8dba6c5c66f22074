/** Creates persistent znodes and their parents, in steps that wait for ZooKeeper. */
import { ask, type Steps } from '../../cluster/zk-controller/steps.ts';
import { isZkFailure, type ZkData } from '../../zookeeper/api/zookeeper.ts';

/** Returns false if the znode already exists. */
export function* createPersistent(path: string, data: ZkData = null): Steps<boolean> {
  const create = { op: 'create', path, data, mode: 'persistent' } as const;
  const answer = yield* ask(create);
  if (!isZkFailure(answer)) return true;
  const parent = path.slice(0, path.lastIndexOf('/'));
  if (answer.failed !== 'no-node' || parent === '') return false;
  yield* createPersistent(parent);
  return !isZkFailure(yield* ask(create));
}

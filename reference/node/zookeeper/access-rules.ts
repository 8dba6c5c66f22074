/**
 * ACLs in ZooKeeper, with which a broker of the reference does not start.
 *
 * Shape   steps that only read.
 * Errors  a refusal to start is a value.
 * Source  OURS. The paths are those of kafka@3.9:core/src/main/scala/kafka/zk/ZkData.scala
 */
import { findAcl } from '../../cluster/migration/uncopied.ts';
import type { Steps } from '../../cluster/zk-controller/steps.ts';
import type { Refused } from '../broker/node.ts';
import { accessFault } from '../broker/stored-state.ts';

export function* accessRulesFault(): Steps<Refused | undefined> {
  const acl = yield* findAcl();
  return acl === undefined ? undefined : accessFault(`ACLs in ${acl}`);
}

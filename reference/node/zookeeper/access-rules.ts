/**
 * ACLs, credentials and delegation tokens in ZooKeeper, with which a broker of the reference does not start.
 *
 * Shape   steps that only read.
 * Errors  a refusal to start is a value.
 * Source  OURS. The paths are those of kafka@3.9:core/src/main/scala/kafka/zk/ZkData.scala
 */
import { namesIn } from '../../cluster/migration/read-cluster.ts';
import { findAcl } from '../../cluster/migration/uncopied.ts';
import { askAll, type Steps } from '../../cluster/zk-controller/steps.ts';
import { isZkFailure } from '../../zookeeper/api/zookeeper.ts';
import { decodeConfig } from '../../zookeeper/znodes/config.ts';
import type { Refused } from '../broker/node.ts';
import { accessFault } from '../broker/stored-state.ts';

const USERS = '/config/users';
const TOKENS = '/delegation_token/tokens';

export function* accessRulesFault(): Steps<Refused | undefined> {
  const acl = yield* findAcl();
  if (acl !== undefined) return accessFault(`ACLs in ${acl}`);
  if ((yield* namesIn(TOKENS)).length > 0) return accessFault(`delegation tokens in ${TOKENS}`);
  const users = yield* namesIn(USERS);
  const answers = yield* askAll(users.map((user) => ({ op: 'getData', path: `${USERS}/${user}` }) as const));
  // A user may have only quotas.
  const names = answers.flatMap((answer) =>
    isZkFailure(answer) ? [] : [...(decodeConfig(answer.data)?.keys() ?? [])],
  );
  return names.some((name) => name.startsWith('SCRAM-'))
    ? accessFault(`SCRAM credentials in ${USERS}`)
    : undefined;
}

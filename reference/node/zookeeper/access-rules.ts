/**
 * Detects ACLs in ZooKeeper. A broker without an authorizer does not start if there are any.
 *
 * Shape   steps that only read.
 * Errors  a refusal to start is a value.
 * Source  OURS
 */
import { findAcl } from '../../cluster/migration/uncopied.ts';
import type { Steps } from '../../cluster/zk-controller/steps.ts';
import { AUTHORIZER_CLASSES, authorizerSettings } from '../../core/config/authorizer-settings.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import type { Refused } from '../../storage/directories/claimed-directories.ts';
import { unenforcedAcls } from '../broker/stored-state.ts';

export function* checkAccessRules(config: BrokerConfig): Steps<Refused | undefined> {
  const acl = authorizerSettings(config) === undefined ? yield* findAcl() : undefined;
  return acl === undefined ? undefined : unenforcedAcls(acl, AUTHORIZER_CLASSES.zk);
}

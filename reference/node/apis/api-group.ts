/**
 * The form in which authentication, authorization and quotas each offer their APIs to both modes.
 * `security-apis.ts` lists the groups.
 */

import type { Controller } from '../../cluster/controller/controller.ts';
import type { ZkAdministrator } from '../../cluster/zk-controller/zk-administrator.ts';
import type { ApiDefinition } from '../../network/requests/define-api.ts';
import type { SecurityChange } from '../../network/requests/refusals/security.ts';
import type { TokenChanges } from '../../security/authentication/stored/token-changes.ts';
import type { AclStore } from '../../security/authorization/acl-store.ts';
import type { Authorizer } from '../../security/authorization/authorizer.ts';
import type { BrokerContext } from './broker-context.ts';

type NodeParts = Pick<BrokerContext, 'image' | 'config' | 'ports' | 'security'>;

export interface ApiGroup {
  /** Every broker answers them itself, in both modes. */
  readonly onBroker: (context: BrokerContext) => readonly ApiDefinition[];
  /** KRaft mode: those of the controller's listener. */
  readonly onController: (
    context: NodeParts & { readonly controller: Controller; readonly authorizer?: Authorizer | undefined },
  ) => readonly ApiDefinition[];
  /**
   * KRaft mode: those of `onController` that brokers forward, and that only the active controller decides.
   */
  readonly forwarded: readonly SecurityChange[];
  /** ZooKeeper mode: any broker writes the change to ZooKeeper. */
  readonly withZooKeeper: (
    context: NodeParts & {
      readonly administrator: ZkAdministrator;
      readonly aclStore: AclStore | undefined;
      readonly tokenStore: TokenChanges | undefined;
    },
  ) => readonly ApiDefinition[];
}

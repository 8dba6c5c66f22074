/** The APIs about ACLs. */
import { aclsInLog } from '../../cluster/controller/acls.ts';
import { type ApiDefinition, defineApi } from '../../network/requests/define-api.ts';
import { onCluster } from '../../security/authorization/access-rule.ts';
import type { AclStore } from '../../security/authorization/acl-store.ts';
import type { Authorizer } from '../../security/authorization/authorizer.ts';
import { createAclsHandler, deleteAclsHandler, describeAclsHandler } from './acl-handlers.ts';
import type { ApiGroup } from './api-group.ts';

export const aclApis: ApiGroup = {
  onBroker: ({ authorizer }) => [describing(authorizer)],
  onController: ({ authorizer, controller, ports }) => [
    describing(authorizer),
    ...changing(authorizer && aclsInLog(controller, ports.random)),
  ],
  forwarded: ['CreateAcls', 'DeleteAcls'],
  withZooKeeper: ({ aclStore }) => changing(aclStore),
};

const describing = (authorizer: Authorizer | undefined): ApiDefinition =>
  defineApi('DescribeAcls', onCluster('Describe'), describeAclsHandler(authorizer));

const changing = (store: AclStore | undefined): readonly ApiDefinition[] => [
  defineApi('CreateAcls', onCluster('Alter'), createAclsHandler(store)),
  defineApi('DeleteAcls', onCluster('Alter'), deleteAclsHandler(store)),
];

/**
 * DescribeAcls, CreateAcls and DeleteAcls.
 *
 * Shape   a node describes the ACLs that it enforces; changes go to the store of its mode.
 * Errors  SECURITY_DISABLED without an authorizer; INVALID_REQUEST for an invalid ACL or filter;
 *         UNKNOWN_SERVER_ERROR for all ACLs of a request if one has a value that only filters may have. The
 *         value UNKNOWN (0) closes the connection.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/AclApis.scala; KIP-140, KIP-290
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import type { Messages } from '../../core/protocol/codec.ts';
import type { ApiHandler } from '../../network/requests/define-api.ts';
import {
  type Acl,
  type AclFilter,
  checkAcl,
  groupAcls,
  hasFilterCode,
  hasZeroCode,
  matches,
  patternKey,
} from '../../security/authorization/acl.ts';
import { type AclResult, type AclStore, SUCCESS } from '../../security/authorization/acl-store.ts';
import type { Authorizer } from '../../security/authorization/authorizer.ts';

const NO_AUTHORIZER = {
  errorCode: errorCodes.SECURITY_DISABLED,
  errorMessage: 'No authorizer is configured.',
}; // ACL-024
const FILTER_CODE = {
  errorCode: errorCodes.UNKNOWN_SERVER_ERROR,
  errorMessage: 'ANY and MATCH are for filters only.',
};
const ZERO_CODE = 'an ACL or a filter has the code 0';

/** @requirement ACL-020 */
export const describeAclsHandler =
  (authorizer: Authorizer | undefined): ApiHandler<'DescribeAcls'> =>
  ({ body }, respond) => {
    const filter = filterIn(body);
    if (hasZeroCode(filter)) return respond.close(ZERO_CODE);
    if (authorizer === undefined) return respond.answer(NO_AUTHORIZER);
    const found = [...authorizer.acls().candidatesOf(filter)].filter((acl) => matches(filter, acl));
    const resources = [...groupAcls(found, patternKey).values()].map((acls) => {
      const { resourceType, resourceName, patternType } = acls[0];
      return { resourceType, resourceName, patternType, acls };
    });
    respond.answer({ ...SUCCESS, resources });
  };

export const createAclsHandler =
  (store: AclStore | undefined): ApiHandler<'CreateAcls'> =>
  ({ body }, respond) => {
    const acls = body.creations.map(aclIn);
    if (acls.some(hasZeroCode)) return respond.close(ZERO_CODE);
    if (store === undefined) return respond.answer({ results: acls.map(() => NO_AUTHORIZER) });
    if (acls.some(hasFilterCode)) return respond.answer({ results: acls.map(() => FILTER_CODE) });
    const errors = acls.map(checkAcl);
    const valid = acls.filter((_, at) => errors[at] === undefined);
    store.create(valid, (created) => {
      const rest = created[Symbol.iterator]();
      const results = errors.map((errorMessage) =>
        errorMessage === undefined
          ? (rest.next().value as AclResult)
          : { errorCode: errorCodes.INVALID_REQUEST, errorMessage },
      );
      respond.answer({ results });
    });
  };

export const deleteAclsHandler =
  (store: AclStore | undefined): ApiHandler<'DeleteAcls'> =>
  ({ body }, respond) => {
    const filters = body.filters.map(filterIn);
    if (filters.some(hasZeroCode)) return respond.close(ZERO_CODE);
    if (store === undefined) return respond.answer({ filterResults: filters.map(() => NO_AUTHORIZER) });
    store.delete(filters, (deletions) => {
      const filterResults = deletions.map(({ acls, ...result }) => ({
        ...result,
        matchingAcls: acls.map((acl) => ({ ...acl, ...SUCCESS })),
      }));
      respond.answer({ filterResults });
    });
  };

const aclIn = (creation: Messages['CreateAclsRequest']['creations'][number]): Acl => ({
  resourceType: creation.resourceType,
  resourceName: creation.resourceName,
  patternType: creation.resourcePatternType,
  principal: creation.principal,
  host: creation.host,
  operation: creation.operation,
  permissionType: creation.permissionType,
});

const filterIn = (filter: Messages['DescribeAclsRequest']): AclFilter => ({
  resourceType: filter.resourceTypeFilter,
  resourceName: filter.resourceNameFilter,
  patternType: filter.patternTypeFilter,
  principal: filter.principalFilter,
  host: filter.hostFilter,
  operation: filter.operation,
  permissionType: filter.permissionType,
});

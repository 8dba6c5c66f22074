/**
 * The APIs of authentication, authorization and quotas. The lists of brokers and controllers in both modes
 * take them from here.
 */
import { aclApis } from './acl-apis.ts';
import type { ApiGroup } from './api-group.ts';
import { authenticationApis } from './authentication/authentication-apis.ts';
import { quotaApis } from './quota-apis.ts';

export const SECURITY_APIS: readonly ApiGroup[] = [authenticationApis, aclApis, quotaApis];

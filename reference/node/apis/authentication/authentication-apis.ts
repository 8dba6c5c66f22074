/** The APIs about logins, SCRAM credentials and delegation tokens. */
import type { ApiGroup } from '../api-group.ts';
import { describeTokensApi } from './describe-tokens.ts';
import { SASL_APIS } from './sasl-apis.ts';
import { alterScramInZooKeeper, alterScramOnController, describeScramApi } from './scram-apis.ts';
import { NO_TOKENS, tokenApis, tokensInLog } from './token-apis.ts';

export const authenticationApis: ApiGroup = {
  onBroker: (context) => [...SASL_APIS, describeScramApi(context.image), describeTokensApi(context)],
  onController: (context) => [
    ...SASL_APIS,
    describeScramApi(context.image),
    describeTokensApi(context),
    alterScramOnController(context.controller, context.security.cryptography),
    ...tokenApis(context, tokensInLog(context.controller)),
  ],
  forwarded: [
    'AlterUserScramCredentials',
    'CreateDelegationToken',
    'RenewDelegationToken',
    'ExpireDelegationToken',
  ],
  withZooKeeper: (context) => [
    alterScramInZooKeeper(context.administrator, context.security.cryptography),
    ...tokenApis(context, context.tokenStore ?? NO_TOKENS),
  ],
};

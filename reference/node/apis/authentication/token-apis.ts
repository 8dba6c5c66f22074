/**
 * The APIs that create, renew and expire delegation tokens. The controller decides them; in ZooKeeper mode any broker does.
 *
 * Errors  those of `token-changes.ts`; 35 below the metadata.version 3.6-IV2; −1 if ZooKeeper does not take the change.
 * Source  kafka@1eb7644:core/src/main/scala/kafka/server/ControllerApis.scala#handleCreateDelegationTokenRequest;
 *         kafka@3.9:core/src/main/scala/kafka/server/DelegationTokenManagerZk.scala; KIP-48, KIP-900
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import type { Controller } from '../../../cluster/controller/controller.ts';
import { tokenRecord, tokenRemoval } from '../../../cluster/metadata/credentials.ts';
import { keptOfType } from '../../../cluster/metadata/kept-records.ts';
import { METADATA_VERSION } from '../../../cluster/metadata/metadata-version.ts';
import { randomUuid } from '../../../cluster/metadata/random-uuid.ts';
import { readTokens, removeToken, writeToken } from '../../../cluster/zk-controller/credential-znodes.ts';
import type { Steps } from '../../../cluster/zk-controller/steps.ts';
import type { ZkAdministrator } from '../../../cluster/zk-controller/zk-administrator.ts';
import type { Now } from '../../../core/base/actor.ts';
import { uuidToBase64 } from '../../../core/protocol/uuid.ts';
import { type ApiDefinition, defineApi } from '../../../network/requests/define-api.ts';
import type { Respond } from '../../../network/requests/handler.ts';
import type { DelegationToken } from '../../../security/authentication/mechanisms/mechanism.ts';
import {
  createToken,
  expireToken,
  renewToken,
  type TokenDecision,
  type TokenStore,
} from '../../../security/authentication/stored/token-changes.ts';
import { accessOf } from '../../../security/authorization/access.ts';
import { NO_PERMISSION } from '../../../security/authorization/access-rule.ts';
import type { BrokerContext } from '../broker-context.ts';

type NodeParts = Pick<BrokerContext, 'config' | 'ports' | 'security'>;
type Decide = (tokens: readonly DelegationToken[], wallMs: number) => TokenDecision<object>;

/** Decides on the stored tokens, stores the decision, and answers. */
type Commit = (decide: Decide, respond: Respond<object>, now: Now) => void;

const FIRST_LEVEL_WITH_TOKENS = 14;

/** Who may ask depends on the token, so the decisions check it. */
export function tokenApis({ config, ports, security }: NodeParts, commit: Commit): ApiDefinition[] {
  const withStore =
    (decide: (store: TokenStore) => TokenDecision<object>): Decide =>
    (tokens, wallMs) =>
      decide({ tokens, wallMs, config: config(), secrets: security.tokens });
  return [
    defineApi('CreateDelegationToken', NO_PERMISSION, (request, respond, now) => {
      const creation = {
        body: request.body,
        apiVersion: request.apiVersion,
        requester: request.principal,
        mayCreateFor: (owner: string) => accessOf(request).allows('CreateTokens', 'User', owner),
        tokenId: uuidToBase64(randomUuid(ports.random, 'delegation-token')),
      };
      commit(
        withStore((store) => createToken(creation, store)),
        respond,
        now,
      );
    }),
    defineApi('RenewDelegationToken', NO_PERMISSION, ({ body, principal }, respond, now) => {
      const kept = { ...body, hmac: new Uint8Array(body.hmac) };
      commit(
        withStore((store) => renewToken(kept, principal, store)),
        respond,
        now,
      );
    }),
    defineApi('ExpireDelegationToken', NO_PERMISSION, ({ body, principal }, respond, now) => {
      const kept = { ...body, hmac: new Uint8Array(body.hmac) };
      commit(
        withStore((store) => expireToken(kept, principal, store)),
        respond,
        now,
      );
    }),
  ];
}

export const inMetadataLog =
  (controller: Controller): Commit =>
  (decide, respond) =>
    controller.submit<object>(
      ({ image }, now) => {
        const {
          answer,
          stored,
          removed = [],
        } = decide([...keptOfType(image.kept, 'DelegationTokenRecord')], now.wallMs);
        const level = image.features.get(METADATA_VERSION) ?? FIRST_LEVEL_WITH_TOKENS;
        if (stored !== undefined && level < FIRST_LEVEL_WITH_TOKENS)
          return { result: { errorCode: errorCodes.UNSUPPORTED_VERSION }, records: [] };
        return {
          result: answer,
          records: [...removed.map(tokenRemoval), ...(stored ? [tokenRecord(stored)] : [])],
        };
      },
      (answer) => respond.answer(answer),
    );

const NOT_WRITTEN = { errorCode: errorCodes.UNKNOWN_SERVER_ERROR };

export const inZooKeeper =
  (administrator: ZkAdministrator): Commit =>
  (decide, respond, now) =>
    administrator.run(
      changeZnodes(decide, now.wallMs),
      (answer) => respond.answer(answer),
      () => NOT_WRITTEN,
    );

function* changeZnodes(decide: Decide, wallMs: number): Steps<object> {
  const tokens = yield* readTokens();
  const { answer, stored, removed = [] } = decide(tokens, wallMs);
  for (const tokenId of removed) yield* removeToken(tokenId);
  if (stored === undefined) return answer;
  const isNew = !tokens.some(({ tokenId }) => tokenId === stored.tokenId);
  return (yield* writeToken(stored, isNew)) ? answer : NOT_WRITTEN;
}

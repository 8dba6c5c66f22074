/**
 * DescribeUserScramCredentials and AlterUserScramCredentials. No answer has a salt or a key.
 *
 * Errors  per user: RESOURCE_NOT_FOUND and DUPLICATE_RESOURCE when it is described; those of
 *         `scram-changes.ts` when it is changed, and UNSUPPORTED_VERSION below metadata.version 3.5-IV2.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/image/ScramImage.java#describe; KIP-554,
 *         KIP-900
 */
import { errorCodes } from '../../../../spec/protocol/errors.ts';
import type { Controller } from '../../../cluster/controller/controller.ts';
import { checkBatchSize } from '../../../cluster/controller/record-bounds.ts';
import { credentialsIn, scramRecord } from '../../../cluster/metadata/credentials.ts';
import type { MetadataImage } from '../../../cluster/metadata/image.ts';
import { keptOfType } from '../../../cluster/metadata/kept-records.ts';
import { METADATA_VERSION } from '../../../cluster/metadata/metadata-version.ts';
import { credentialsOf, writeCredentials } from '../../../cluster/zk-controller/credential-znodes.ts';
import type { Steps } from '../../../cluster/zk-controller/steps.ts';
import { readSettings } from '../../../cluster/zk-controller/write-settings.ts';
import type { ZkAdministrator } from '../../../cluster/zk-controller/zk-administrator.ts';
import type { Cryptography } from '../../../core/ports/cryptography.ts';
import type { Draft, Messages } from '../../../core/protocol/codec.ts';
import { type ApiDefinition, defineApi } from '../../../network/requests/define-api.ts';
import { refusalOf } from '../../../network/requests/refusals/refuse.ts';
import { SCRAM_KINDS } from '../../../security/authentication/mechanisms/scram-keys.ts';
import {
  decideScramChanges,
  keptRequest,
  type ScramChange,
} from '../../../security/authentication/stored/scram-changes.ts';
import { onCluster } from '../../../security/authorization/access-rule.ts';
import { sanitize } from '../../../zookeeper/znodes/entity-names.ts';

type Alteration = Messages['AlterUserScramCredentialsRequest'];
type Altered = Draft<Messages['AlterUserScramCredentialsResponse']>;

const ALTER = 'AlterUserScramCredentials';
const FIRST_LEVEL_WITH_SCRAM = 11;

/** @requirement AUN-019 */
export const describeScramApi = (image: () => MetadataImage): ApiDefinition =>
  defineApi('DescribeUserScramCredentials', onCluster('Describe'), ({ body }, respond) => {
    const timesAsked = new Map<string, number>();
    for (const { name } of body.users ?? []) timesAsked.set(name, (timesAsked.get(name) ?? 0) + 1);
    const all = (): string[] =>
      [...keptOfType(image().kept, 'UserScramCredentialRecord')].map(({ name }) => name);
    const stored = credentialsIn(image);
    const results = [...new Set(timesAsked.size > 0 ? timesAsked.keys() : all())].map((user) => {
      if ((timesAsked.get(user) ?? 1) > 1)
        return {
          user,
          errorCode: errorCodes.DUPLICATE_RESOURCE,
          errorMessage: 'The request names the user twice',
        }; // AUN-020
      const credentialInfos = SCRAM_KINDS.flatMap(({ type }) => {
        const credential = stored.scram(user, type);
        return credential === undefined ? [] : [{ mechanism: type, iterations: credential.iterations }];
      });
      if (credentialInfos.length > 0) return { user, errorMessage: null, credentialInfos };
      // AUN-020
      return { user, errorCode: errorCodes.RESOURCE_NOT_FOUND, errorMessage: 'The user has no credential' };
    });
    respond.answer({ errorMessage: null, results });
  });

/** @requirement AUN-021 */
export const alterScramOnController = (controller: Controller, cryptography: Cryptography): ApiDefinition =>
  defineApi(ALTER, onCluster('Alter'), ({ body }, respond) => {
    const request = keptRequest(body);
    controller.submit<Altered>(
      ({ image }) => {
        if ((image.features.get(METADATA_VERSION) ?? FIRST_LEVEL_WITH_SCRAM) < FIRST_LEVEL_WITH_SCRAM)
          return { result: refusalOf(ALTER, request, 0, errorCodes.UNSUPPORTED_VERSION), records: [] };
        const stored = credentialsIn(() => image);
        const results = decideScramChanges(request, { cryptography, stored, allowsBothMechanisms: false });
        const records = results.flatMap(({ user, changes }) =>
          changes.map((change) => scramRecord(user, change)),
        );
        const tooLarge = checkBatchSize(records);
        if (tooLarge !== undefined)
          return { result: refusalOf(ALTER, request, 0, tooLarge.errorCode), records: [] };
        return { result: { results }, records };
      },
      (answer) => respond.answer(answer),
    );
  });

export const alterScramInZooKeeper = (
  administrator: ZkAdministrator,
  cryptography: Cryptography,
): ApiDefinition =>
  defineApi(ALTER, onCluster('Alter'), ({ body }, respond) =>
    administrator.run<Altered>(
      alterZnodes(keptRequest(body), cryptography),
      (answer) => respond.answer(answer),
      () => refusalOf(ALTER, body, 0, errorCodes.UNKNOWN_SERVER_ERROR),
    ),
  );

function* alterZnodes(request: Alteration, cryptography: Cryptography): Steps<Altered> {
  const before = new Map<string, readonly ScramChange[]>();
  for (const { name } of request.deletions)
    if (name !== '') before.set(name, credentialsOf((yield* readSettings('users', sanitize(name))).settings));
  const scram = (user: string, type: number) =>
    before.get(user)?.find(({ kind }) => kind.type === type)?.credential;
  const results = [];
  for (const result of decideScramChanges(request, {
    cryptography,
    stored: { scram },
    allowsBothMechanisms: true,
  })) {
    const error =
      result.changes.length === 0 ? undefined : yield* writeCredentials(result.user, result.changes);
    results.push({ ...result, ...error });
  }
  return { results };
}

/**
 * The SCRAM credentials and delegation tokens in the metadata, by the keys of `kept-records.ts`, and their
 * records.
 */

import type { Credentials, DelegationToken } from '../../security/authentication/mechanisms/mechanism.ts';
import type { ScramChange } from '../../security/authentication/stored/scram-changes.ts';
import type { MetadataImage } from './image.ts';
import type { MetadataRecord } from './records.ts';

type RecordOf<Type> = Extract<MetadataRecord, { readonly type: Type }>;
type ScramRecord = RecordOf<'UserScramCredentialRecord' | 'RemoveUserScramCredentialRecord'>;

export const credentialsIn = (image: () => Pick<MetadataImage, 'kept'>): Credentials => ({
  scram(user, mechanism) {
    const record = image().kept.get(`UserScramCredentialRecord:${mechanism}:${user}`);
    return record?.type === 'UserScramCredentialRecord' ? record.value : undefined;
  },
  token(tokenId) {
    const record = image().kept.get(`DelegationTokenRecord:${tokenId}`);
    return record?.type === 'DelegationTokenRecord' ? record.value : undefined;
  },
});

export const scramRecord = (name: string, { kind, credential }: ScramChange): ScramRecord =>
  credential === undefined
    ? { type: 'RemoveUserScramCredentialRecord', version: 0, value: { name, mechanism: kind.type } }
    : { type: 'UserScramCredentialRecord', version: 0, value: { ...credential, name, mechanism: kind.type } };

export const tokenRecord = (value: DelegationToken): RecordOf<'DelegationTokenRecord'> => ({
  type: 'DelegationTokenRecord',
  version: 0,
  value,
});

export const tokenRemoval = (tokenId: string): RecordOf<'RemoveDelegationTokenRecord'> => ({
  type: 'RemoveDelegationTokenRecord',
  version: 0,
  value: { tokenId },
});

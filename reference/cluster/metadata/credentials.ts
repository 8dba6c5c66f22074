/** The SCRAM credentials and delegation tokens in the metadata, by the keys of `kept-records.ts`. */
import type { Credentials } from '../../security/authentication/mechanisms/mechanism.ts';
import type { MetadataImage } from './image.ts';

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

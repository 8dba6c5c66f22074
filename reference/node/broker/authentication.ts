/**
 * What the listeners of a node need to authenticate clients: their settings, and the credentials in the
 * metadata.
 */

import { credentialsIn } from '../../cluster/metadata/credentials.ts';
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { Authentication } from '../../network/requests/authentication/authenticator.ts';
import type { ListenerSecurity } from '../../security/authentication/settings/node-security.ts';
import type { NodeOptions } from './node.ts';

export function authenticationOf(
  { config }: NodeOptions,
  listeners: readonly ListenerSecurity[],
  image: () => MetadataImage,
): Authentication {
  return {
    listeners,
    credentials: credentialsIn(image),
    failureDelayMs: config.number('connection.failed.authentication.delay.ms'),
  };
}

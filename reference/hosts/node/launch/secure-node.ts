/**
 * Reads the security settings of a node, and loads the key stores and keys that they name.
 *
 * Shape   the code for TLS is loaded only for a node that has it.
 * Errors  `StartRefused` with a sentence.
 */
import type { BrokerConfig } from '../../../core/config/broker-config.ts';
import { ListenerSettings } from '../../../core/config/listener-settings.ts';
import { InvalidSetting } from '../../../security/authentication/settings/invalid-setting.ts';
import {
  type ClientAuth,
  type NodeRoles,
  type NodeSecurity,
  nodeSecurity,
} from '../../../security/authentication/settings/node-security.ts';
import { nodeCryptography } from '../ports/cryptography.ts';
import type { LoadedKeySets } from '../ports/key-sets.ts';
import { nodeRandom } from '../ports/node-random.ts';
import type { TlsEnd } from '../ports/sockets.ts';
import { StartRefused } from './start-refused.ts';

export interface SecuredNode {
  readonly security: NodeSecurity;
  /** By the name of the listener. */
  readonly tls: ReadonlyMap<string, TlsEnd>;
}

export async function secureNode(
  config: BrokerConfig,
  roles: NodeRoles,
  keySets: LoadedKeySets,
): Promise<SecuredNode> {
  const security = nodeSecurity(config, roles, {
    cryptography: nodeCryptography,
    random: nodeRandom(),
    keySets,
  });
  if ('refused' in security) throw new StartRefused('config', `${security.refused}.`);
  try {
    for (const [url, refreshMs] of security.keySetUrls) await keySets.load(url, refreshMs);
    const tls = new Map<string, TlsEnd>();
    for (const [name, clientAuth] of listenersWithTls(security)) {
      const { tlsEnd } = await import('../ports/tls-end.ts');
      tls.set(name, await tlsEnd(new ListenerSettings(config, name), clientAuth));
    }
    return { security, tls };
  } catch (error) {
    throw error instanceof InvalidSetting ? new StartRefused('config', `${error.message}.`) : error;
  }
}

function listenersWithTls({
  listeners,
  controller,
  toBrokers,
  toControllers,
}: NodeSecurity): Map<string, ClientAuth> {
  const found = new Map<string, ClientAuth>();
  for (const { tlsOf } of [toBrokers, toControllers]) if (tlsOf !== undefined) found.set(tlsOf, 'none');
  for (const own of [...listeners, controller])
    if (own?.tls !== undefined) found.set(own.name, own.tls.clientAuth);
  return found;
}

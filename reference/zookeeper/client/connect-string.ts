/**
 * `zookeeper.connect`: `host:port,host:port/chroot`.
 *
 * Source  zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/client/ConnectStringParser.java
 */
import type { NodeAddress } from '../../core/ports/network.ts';
import { isValidPath } from '../tree/paths.ts';

export interface ZkServers {
  readonly servers: readonly NodeAddress[];
  /** All paths of the client are below it; `''` for the root. */
  readonly chroot: string;
}

const DEFAULT_PORT = 2181;
const LAST_PORT = 65_535;

/** `undefined` if the text is not a list of servers. */
export function parseConnectString(text: string): ZkServers | undefined {
  const slash = text.indexOf('/');
  const [list, chroot] = slash < 0 ? [text, '/'] : [text.slice(0, slash), text.slice(slash)];
  const servers = list
    .split(',')
    .map((server) => server.trim())
    .filter((server) => server !== '')
    .map(parseServer);
  if (servers.length === 0 || !isValidPath(chroot) || !servers.every((server) => server !== undefined))
    return undefined;
  return { servers, chroot: chroot === '/' ? '' : chroot };
}

/** A host with an IPv6 address stands in brackets. */
function parseServer(text: string): NodeAddress | undefined {
  const { host, port } = /^(?<host>\[[^\]]+\]|[^:]+)(?::(?<port>\d+))?$/.exec(text)?.groups ?? {};
  if (host === undefined) return undefined;
  const number = port === undefined ? DEFAULT_PORT : Number(port);
  if (number < 1 || number > LAST_PORT) return undefined;
  return { host: host.replace(/^\[|\]$/g, ''), port: number };
}

/**
 * Talks to the ZooKeeper of a launched cluster, to see whether it serves and which session owns the id of a
 * broker. This file also has the command of the built-in server.
 *
 * Units   times are real milliseconds.
 * Source  observed on 2.8.2: a broker that was killed is refused its id until ZooKeeper ends its session.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { framed } from '../../conformance/driver/subject/session.ts';
import {
  decodeConnected,
  decodeZkReply,
  encodeConnect,
  encodeZkRequest,
  type ZkReply,
  type ZkRequest,
} from '../../conformance/wire/zookeeper.ts';
import { FramedSocket } from '../common/framed-socket.ts';
import { ownCommand } from '../common/own-command.ts';
import { connected } from '../common/sockets.ts';
import { Refused } from '../common/subject.ts';
import { hostAndPort, type TcpAddress } from '../tcp/tcp-address.ts';

const answerTimeoutMs = 5_000;
const pollMs = 250;

/** The command that starts the built-in ZooKeeper server, which is that of the reference. */
export const providedZooKeeper: readonly string[] = [
  'sh',
  '-c',
  'exec "$0" "$1" reference --mode zk --brokers 0 --port "$KTCK_PORT_CLIENT" --data "$KTCK_DATA_DIR"',
  process.execPath,
  ownCommand,
];

/**
 * Sends the requests in a new session, and returns the replies; `undefined` if the server does not answer.
 */
async function ask(server: TcpAddress, ...requests: ZkRequest[]): Promise<ZkReply[] | undefined> {
  const socket = await connected(server.host, server.port).catch(() => undefined);
  if (socket === undefined) return undefined;

  const channel = new FramedSocket(socket);
  const exchange = async (payload: Uint8Array): Promise<Uint8Array> => {
    channel.send(Buffer.from(framed(payload)));
    const answer = await channel.receive(answerTimeoutMs);
    if (!('frame' in answer)) throw new Error('no answer');
    return Uint8Array.fromBase64(answer.frame);
  };

  try {
    if (decodeConnected(await exchange(encodeConnect(answerTimeoutMs))).sessionId === 0n) return undefined;
    const replies: ZkReply[] = [];
    for (const [at, request] of requests.entries())
      replies.push(decodeZkReply(request.op, await exchange(encodeZkRequest(at + 1, request))));
    return replies;
  } catch {
    return undefined;
  } finally {
    channel.close();
  }
}

/** Whether the server opens a session. It may accept connections before it serves. */
export const opensSessions = async (server: TcpAddress): Promise<boolean> =>
  (await ask(server)) !== undefined;

/** Returns the session that owns the id of a broker; `undefined` if none does, or the server is silent. */
export async function sessionOfBroker(server: TcpAddress, brokerId: number): Promise<bigint | undefined> {
  const fields = { path: `/brokers/ids/${brokerId}`, watch: false };
  const [reply] = (await ask(server, { op: 'getData', fields })) ?? [];
  return (reply?.fields.stat as { readonly ephemeralOwner: bigint } | undefined)?.ephemeralOwner || undefined;
}

/** Waits until the session no longer owns the id of the broker, or until the time is over. */
export async function untilReleased(
  server: TcpAddress,
  brokerId: number,
  session: bigint,
  withinMs: number,
): Promise<void> {
  const deadline = performance.now() + withinMs;
  while ((await sessionOfBroker(server, brokerId)) === session && performance.now() < deadline)
    await sleep(pollMs);
}

/**
 * Creates /cluster/id in ZooKeeper, or throws. Brokers then take this cluster id, which the controllers of a
 * migration must have too.
 */
export async function storeClusterId(server: TcpAddress, id: string): Promise<void> {
  const create = (path: string, text: string): ZkRequest => ({
    op: 'create',
    fields: { path, data: new TextEncoder().encode(text), flags: 0 },
  });
  const data = JSON.stringify({ version: '1', id });
  const [, reply] = (await ask(server, create('/cluster', ''), create('/cluster/id', data))) ?? [];
  if (reply?.error === 'OK') return;
  throw new Refused(
    'START_REFUSED',
    `ZooKeeper at ${hostAndPort(server)} did not create /cluster/id (${reply?.error ?? 'no answer'}): it must be empty for each cluster.`,
  );
}

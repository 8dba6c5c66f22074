/**
 * Lets a real client talk to a subject with one node through its operations, so that the client gets the
 * responses of any layer around the subject.
 *
 * Shape   the address of the node is replaced by that of the relay in each response. With
 *         `repeatsProduce` the first Produce of a connection arrives twice, as after a lost response.
 */
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { perform } from '../../../conformance/driver/subject/perform.ts';
import { framed, type Session } from '../../../conformance/driver/subject/session.ts';
import { FrameSplitter } from '../../../conformance/wire/frames.ts';
import { apiKeys } from '../../../spec/protocol/api-keys.ts';

const pollMs = 1_000;
/** Some clients repeat a request at once for as long as its response is of no use. They are slowed down. */
const quickRequests = 100;
const slowMs = 200;

function addressBytes(host: string, port: number): string {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(port);
  return host + bytes.toString('latin1');
}

async function relay({ subject, nodes }: Session, socket: Socket, repeatsProduce: boolean): Promise<void> {
  const { id, host, port } = nodes[0]!;
  const [theirs, ours] = [addressBytes(host, port), addressBytes(host, socket.localPort!)];
  const { connection } = await perform(subject, 'wire.open', { node: id });
  /** The correlation id of the repeated request, until its first response is dropped. */
  let repeated: number | 'done' | undefined;
  const requests = async (): Promise<void> => {
    const splitter = new FrameSplitter();
    let count = 0;
    for await (const bytes of socket)
      for (const frame of splitter.take(bytes)) {
        if (frame.readInt16BE() !== apiKeys.Produce && ++count > quickRequests)
          await perform(subject, 'time.advance', { ms: slowMs });
        const sending = { connection, bytes: framed(frame).toBase64() };
        if (repeatsProduce && repeated === undefined && frame.readInt16BE() === apiKeys.Produce) {
          repeated = frame.readInt32BE(4);
          await perform(subject, 'wire.send', sending);
        }
        await perform(subject, 'wire.send', sending);
      }
  };
  const responses = async (): Promise<void> => {
    while (!socket.destroyed) {
      const reply = await perform(subject, 'wire.receive', { connection, timeoutMs: pollMs });
      if ('closed' in reply) return;
      if (!('frame' in reply)) continue;
      const frame = Buffer.from(atob(reply.frame).split(theirs).join(ours), 'latin1');
      if (frame.readInt32BE() === repeated) repeated = 'done';
      else socket.write(framed(frame));
    }
  };
  await Promise.race([requests(), responses()]).finally(() => subject.call('wire.close', { connection }));
}

export async function withRelay<Result>(
  session: Session,
  { repeatsProduce }: { readonly repeatsProduce: boolean },
  use: (server: string) => Promise<Result>,
): Promise<Result> {
  const server = createServer({ noDelay: true }, (socket) => {
    const close = (): void => socket.destroySoon();
    socket.on('error', close);
    relay(session, socket, repeatsProduce).then(close, close);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    return await use(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  } finally {
    server.close();
  }
}

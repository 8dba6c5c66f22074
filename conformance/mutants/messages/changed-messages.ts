/**
 * Wraps a subject, so that `limitations` (deliberate bugs or omissions) can change the messages between the
 * runner and its brokers. All other operations pass unchanged.
 */
import type { Subject } from '../../driver/subject/subject.ts';
import type { Tree } from '../../wire/tree.ts';
import { forwarded } from './forwarding.ts';
import type { Limitation } from './limitation.ts';
import { LimitedConnection } from './limited-connection.ts';

type Result = { readonly ok?: Tree };

interface OpenConnection {
  readonly node?: number;
  readonly connection?: LimitedConnection;
  /** Responses that later ones have overtaken. */
  readonly overtaken?: Result[];
}

/** Returns the wrapped subject. `initialBrokers` is the size of the cluster until another one is started. */
export function withChangedMessages(
  inner: Subject,
  limitations: readonly Limitation[],
  initialBrokers = 1,
): Subject {
  const connections = new Map<unknown, OpenConnection>();
  const forwards = limitations.some((each) => each.forwards);
  let brokers = initialBrokers;

  const call = async (name: string, args: Tree): Promise<Result> => {
    // The connection may have been opened before the subject was wrapped.
    if (name === 'wire.send' && !connections.has(args.connection))
      connections.set(args.connection, { connection: new LimitedConnection(limitations, brokers) });
    const { node, connection } = connections.get(args.connection) ?? {};
    if (name === 'cluster.start') {
      connections.clear();
      brokers = Number(args.nodes ?? 1);
    }
    if (name === 'wire.close') connections.delete(args.connection);
    const given =
      name === 'wire.send' && connection
        ? { ...args, bytes: connection.toBroker(Uint8Array.fromBase64(String(args.bytes))).toBase64() }
        : args;
    const answer = (await inner.call(name as never, given as never)) as Result;
    if (name === 'wire.open' && answer.ok)
      connections.set(answer.ok.connection, {
        node: Number(args.node),
        overtaken: [],
        connection: new LimitedConnection(limitations, brokers),
      });
    // On an accepted connection the subject is the client.
    if (name === 'wire.accept' && answer.ok) connections.set(answer.ok.connection, {});
    if (typeof answer.ok?.frame !== 'string' || !connection) return answer;
    const own = Buffer.from(answer.ok.frame, 'base64');
    const sent = forwards && connection.requestOf(own);
    const payload = sent ? await forwarded(inner, node!, sent, own) : own;
    return { ok: { frame: connection.toClient(payload).toBase64() } };
  };

  /** Like `call`, but receives all outstanding responses first, and then returns them in reverse order. */
  const callReversing = async (name: string, args: Tree): Promise<Result> => {
    const { connection, overtaken } = connections.get(args.connection) ?? {};
    if (name !== 'wire.receive' || !overtaken) return await call(name, args);
    while (connection?.awaitsResponse || overtaken.length === 0) {
      const answer = await call(name, args);
      if (answer.ok?.frame === undefined) return overtaken.pop() ?? answer;
      overtaken.push(answer);
    }
    return overtaken.pop()!;
  };
  const reverses = limitations.some((each) => each.reversesResponses);
  return { ...inner, call: (reverses ? callReversing : call) as Subject['call'] };
}

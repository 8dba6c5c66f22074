/**
 * A fake broker that crashes when it gets a request of an unknown kind, for the tests of the runner. It
 * answers ApiVersions at once and Metadata after a while, so that several cases can be waiting when it
 * crashes. Its sleeps return at once.
 */
import type { Capability } from '../../driver/subject/capabilities.ts';
import type { Answer, OperationName, Operations } from '../../driver/subject/operations.ts';
import type { Subject } from '../../driver/subject/subject.ts';
import { decodeRequest, encodeResponse } from '../../wire/request.ts';

const endAfterMs = 5;
const answerAfterMs = 50;
const apiKeys = [
  { apiKey: 3, minVersion: 0, maxVersion: 13 },
  { apiKey: 18, minVersion: 0, maxVersion: 4 },
];

type Received = Operations['wire.receive']['ok'];

/** How the subject behaves. */
export interface CrashBehaviour {
  /** The runner can start it again; otherwise it stays down. */
  readonly canRestart: boolean;
  /** Only the first unknown request ends it; later ones close their connection. */
  readonly once?: boolean;
  /** While it ends, it accepts one more connection, and closes it on the first request. */
  readonly isSlowToEnd?: boolean;
}

/** Creates a fake broker that crashes on a request that it cannot decode. */
export function crashingSubject({ canRestart, once = false, isSlowToEnd = false }: CrashBehaviour): Subject {
  let isAlive = true;
  let isListening = false;
  let crashes = 0;
  let connections = 0;
  /** There is only one timer, because a second timer could end the next cluster. */
  let ending: NodeJS.Timeout | undefined;
  const answers = new Map<number, Promise<Received>>();
  const waiting = new Set<(received: Received) => void>();

  const end = (): void => {
    clearTimeout(ending);
    ending = undefined;
    isAlive = false;
    isListening = isSlowToEnd;
    for (const resolve of waiting) resolve({ closed: true });
    waiting.clear();
  };

  const later = (frame: Uint8Array, afterMs: number): Promise<Received> =>
    new Promise((resolve) => {
      waiting.add(resolve);
      setTimeout(() => resolve({ frame: frame.toBase64() }), afterMs);
    });
  const react = (payload: Uint8Array): Promise<Received> => {
    if (!isAlive && isSlowToEnd) return Promise.resolve({ closed: true });
    try {
      const { api, version, header } = decodeRequest(payload);
      const correlationId = header.correlationId as number;
      const body = api === 'ApiVersions' ? { errorCode: 0, apiKeys } : { brokers: [], topics: [] };
      return later(
        encodeResponse(api, version, body, { correlationId }),
        api === 'ApiVersions' ? 0 : answerAfterMs,
      );
    } catch {
      if (once && crashes > 0) return Promise.resolve({ closed: true });
      crashes++;
      ending ??= setTimeout(end, endAfterMs);
      return new Promise((resolve) => waiting.add(resolve));
    }
  };

  const gone = { error: { code: 'CONNECTION_REFUSED', definite: true, message: 'nobody listens' } };
  const handlers: { [Name in OperationName]?: (args: Operations[Name]['args']) => unknown } = {
    'cluster.start': () => {
      if (canRestart) isAlive = true;
      return { ok: { nodes: [{ id: 1, host: '127.0.0.1', port: 1 }] } };
    },
    'cluster.stop': () => ({ ok: {} }),
    'node.stop': () => {
      end();
      return { ok: { bySignal: false } };
    },
    'wire.open': () => {
      if (!isAlive && !isListening) return gone;
      isListening = false;
      return { ok: { connection: ++connections } };
    },
    'wire.send': ({ connection, bytes }) => {
      answers.set(connection, react(Uint8Array.fromBase64(bytes).subarray(4)));
      return { ok: {} };
    },
    'wire.receive': async ({ connection }) => ({ ok: await answers.get(connection)! }),
    'wire.close': () => ({ ok: {} }),
    'time.advance': () => ({ ok: {} }),
    'time.now': () => ({ ok: { monotonicMs: performance.now(), wallMs: Date.now() } }),
  };

  const call = async <Name extends OperationName>(name: Name, args: Operations[Name]['args']) => {
    const handler = handlers[name] as ((given: typeof args) => unknown) | undefined;
    const unsupported = { feature: name, reason: 'this subject cannot do that' };
    return (handler === undefined ? { unsupported } : await handler(args)) as Answer<Name>;
  };
  const capabilities: readonly Capability[] = canRestart ? ['wire', 'time', 'restart'] : ['wire', 'time'];
  return {
    name: 'self/crashing',
    version: '1',
    address: 'builtin:self/crashing',
    capabilities: new Set(capabilities),
    clock: 'real',
    call,
    diagnostics: () => '',
    stop: async () => undefined,
  };
}

/**
 * A ZooKeeper session for the vectors whose requests the client of the reference broker does not send.
 *
 * Shape   it has no chroot, and sends no pings. It passes on each event that the server sends, whichever
 *         watches it has set. After `disconnect` and `wake` it continues its session, and sets no watch
 *         again.
 */
import { createConnection, type Socket } from 'node:net';
import { Reader } from '../../reference/core/protocol/reader.ts';
import type { ZkRequest } from '../../reference/zookeeper/api/zookeeper.ts';
import { frameOf, readAnswer, requestFrame } from '../../reference/zookeeper/client/client-codec.ts';
import { errorCodeOf, errorOf } from '../../reference/zookeeper/wire/error-codes.ts';
import { FrameCutter } from '../../reference/zookeeper/wire/frames.ts';
import type { Output } from '../../reference/zookeeper/wire/jute.ts';
import * as messages from '../../reference/zookeeper/wire/messages.ts';

/** A request that only this session can send. */
interface FurtherRequest {
  readonly op: keyof typeof furtherOperations;
  readonly path: string;
  readonly kind: string;
}

interface FurtherOperation {
  write(output: Output, request: FurtherRequest): void;
  read(reader: Reader): object;
}

const addWatchModes = ['persistent', 'recursive'];
/** Counted from 1. */
const watcherTypes = ['children', 'data', 'any'];

const withWatcherType: FurtherOperation = {
  write: (output, { path, kind }) =>
    messages.watchRequest.write(output, { path, kind: watcherTypes.indexOf(kind) + 1 }),
  read: () => ({}),
};

const furtherOperations = {
  addWatch: {
    write: (output, { path, kind }) =>
      messages.watchRequest.write(output, { path, kind: addWatchModes.indexOf(kind) }),
    read: messages.errorResponse.read,
  },
  checkWatches: withWatcherType,
  removeWatches: withWatcherType,
  getEphemerals: {
    write: messages.pathOnly.write,
    read: (reader) => ({ paths: messages.getEphemeralsResponse.read(reader).paths.toSorted() }),
  },
  getAllChildrenNumber: { write: messages.pathOnly.write, read: messages.getAllChildrenNumberResponse.read },
  setWatches2: {
    write: (output, { path, kind }) =>
      messages.setWatches2Request.write(output, {
        ...{ sinceZxid: 0, data: [], exists: [], children: [] },
        persistent: kind === 'persistent' ? [path] : [],
        persistentRecursive: kind === 'recursive' ? [path] : [],
      }),
    read: () => ({}),
  },
} satisfies Record<string, FurtherOperation>;

const isFurther = (request: ZkRequest | FurtherRequest): request is FurtherRequest =>
  request.op in furtherOperations;

const TIMEOUT_MS = 20_000;
const MOST_FRAME_BYTES = 1024 * 1024;

export class PlainClient {
  readonly #port: number;
  readonly #hear: (what: string) => void;
  /** Reads the answer to each request that waits for one. */
  readonly #waiting: ((errorCode: number, reader: Reader) => void)[] = [];
  #socket: Socket;
  #session = { sessionId: 0n, password: new Uint8Array(16) as Uint8Array | null };
  #lastXid = 0;

  /** `hear` gets the events of the session and of its watches. */
  constructor(address: string, hear: (what: string) => void) {
    this.#port = Number(address.split(':').at(-1));
    this.#hear = hear;
    this.#socket = this.#connect();
  }

  get sessionId(): bigint {
    return this.#session.sessionId;
  }

  ask(request: ZkRequest | FurtherRequest, answered: (answer: object) => void): void {
    this.#waiting.push((errorCode, reader) => {
      if (errorCode === errorCodeOf('no-watcher')) answered({ failed: 'no-watcher' });
      else if (errorCode !== 0) answered({ failed: errorOf(errorCode) });
      else if (isFurther(request)) answered(furtherOperations[request.op].read(reader));
      else answered(readAnswer(request, reader, ''));
    });

    const xid = ++this.#lastXid;
    if (!isFurther(request)) this.#socket.write(requestFrame(xid, request));
    else {
      const { write } = furtherOperations[request.op];
      this.#socket.write(frameOf(xid, messages.opCodes[request.op], (output) => write(output, request)));
    }
  }

  disconnect(): void {
    this.#socket.destroy();
  }

  reconnect(): void {
    this.#socket = this.#connect();
  }

  #connect(): Socket {
    const socket = createConnection(this.#port, '127.0.0.1');
    const request = { protocolVersion: 0, lastZxidSeen: 0, timeoutMs: TIMEOUT_MS, ...this.#session };
    socket.write(messages.frame((output) => messages.connectRequest.write(output, request)));

    const frames = new FrameCutter(MOST_FRAME_BYTES);
    let isConnected = false;
    socket.on('error', () => undefined); // The step then lacks what it should hear.
    socket.on('data', (chunk: Buffer) => {
      for (const frame of frames.cut(chunk)) {
        if (frame === 'refused') throw new Error('ZooKeeper has sent a frame of an invalid size');
        if (isConnected) this.#takeReply(new Reader(frame));
        else this.#takeSession(new Reader(frame));
        isConnected = true;
      }
    });
    return socket;
  }

  #takeSession(reader: Reader): void {
    const { sessionId, password } = messages.connectResponse.read(reader);
    const isNew = sessionId !== this.sessionId;
    this.#session = { sessionId, password };
    this.#hear(isNew ? 'new session' : 'connected');
  }

  #takeReply(reader: Reader): void {
    const { xid, errorCode } = messages.replyHeader.read(reader);
    if (xid !== messages.xids.event) this.#waiting.shift()!(errorCode, reader);
    else {
      const { type, path } = messages.event.read(reader);
      this.#hear(`${type} ${path}`);
    }
  }
}

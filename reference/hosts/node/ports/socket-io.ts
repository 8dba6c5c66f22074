/**
 * Reads and writes of a socket that avoid the cost of Node's streams.
 *
 * Node can read into a buffer of the caller (`onread`), but offers this only for sockets that the caller
 * creates. An accepted socket, with or without TLS, therefore gets the fields that `onread` would have set.
 * Where this Node lacks such an internal detail, `data` events and `socket.write` do the same work more
 * slowly.
 */
import { writeSync } from 'node:fs';
import { Socket } from 'node:net';

/** Receives the reads of a socket. */
export interface Reads {
  /** The buffer for the next read. */
  buffer(): Uint8Array;
  /** The view is valid until this returns. */
  bytes(view: Uint8Array): void;
}

interface Handle {
  /** Negative on Windows. */
  readonly fd?: number;
  useUserBuffer?(buffer: Uint8Array): void;
}

const handleOf = (socket: Socket): Handle | undefined => Reflect.get(socket, '_handle') ?? undefined;

/**
 * The fields in which a socket keeps `onread`: the buffer, the callback, and the source of the next buffer.
 */
const socketFields = Object.getOwnPropertySymbols(new Socket());
const [bufferField, callbackField, nextBufferField] = ['kBuffer', 'kBufferCb', 'kBufferGen'].map((name) =>
  socketFields.find(({ description }) => description === name),
);

/** True if sockets have these fields. They are internal, so any release of Node.js may lack them. */
export const canReadInPlace = (): boolean =>
  ![bufferField, callbackField, nextBufferField].includes(undefined);

/** A socket that is not connected yet. */
export function openSocket(reads: Reads, inPlace: boolean): Socket {
  if (!inPlace) return new Socket().on('data', reads.bytes);
  return new Socket({ onread: onread(reads) });
}

/** Starts to deliver the bytes of an accepted socket, from which nothing was read yet, to `reads`. */
export function readAccepted(socket: Socket, reads: Reads, inPlace: boolean): Socket {
  const handle = handleOf(socket);
  if (!inPlace || handle?.useUserBuffer === undefined) return socket.on('data', reads.bytes).resume();
  const { buffer, callback } = onread(reads);
  const first = buffer();
  Reflect.set(socket, bufferField!, first);
  Reflect.set(socket, callbackField!, callback);
  Reflect.set(socket, nextBufferField!, buffer);
  handle.useUserBuffer(first);
  socket.read(0); // `resume` would start reading again in the next tick, even after a `pause`.
  return socket;
}

const onread = (reads: Reads) => ({
  buffer: () => reads.buffer(),
  callback: (length: number, buffer: Uint8Array) => {
    reads.bytes(buffer.subarray(0, length));
    return true;
  },
});

/**
 * Hands bytes directly to the kernel, and returns how many it took. The caller passes the rest to
 * `socket.write`, which waits for a full socket and reports errors.
 */
export function writeDirectly(socket: Socket, bytes: Uint8Array): number {
  if ('encrypted' in socket || socket.connecting || !socket.writable || socket.writableLength > 0) return 0;
  const fd = handleOf(socket)?.fd ?? -1;
  try {
    return fd < 0 ? 0 : writeSync(fd, bytes);
  } catch {
    return 0;
  }
}

/** Writes all bytes: directly, and through the stream only those that the kernel does not take at once. */
export function write(socket: Socket, bytes: Uint8Array): void {
  const taken = writeDirectly(socket, bytes);
  if (taken < bytes.byteLength) socket.write(bytes.subarray(taken));
}

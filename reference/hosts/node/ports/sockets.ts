/**
 * The network port on real sockets.
 *
 * Shape   reads land in one buffer that all connections share, or where the core wants the rest of a large
 *         frame. Small reads are collected, so that the core runs once for all connections that were ready
 *         together. What a turn sends is collected too and leaves at the end of the drain, one cork an
 *         answer; file regions go out in slices.
 * Units   bytes.
 * Errors  a socket error closes its connection; a disk that fails while a region is sent closes it too. Both
 *         are events, not throws.
 */
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { assert } from '../../../core/base/assert.ts';
import { DiskFault } from '../../../core/ports/disk.ts';
import type {
  ConnectionId,
  NodeAddress,
  OutgoingPart,
  PeerListener,
  PeerNetwork,
} from '../../../core/ports/network.ts';
import type { SocketServer } from '../../../network/requests/socket-server.ts';
import { canonicalAddress, HostAddresses } from './host-addresses.ts';
import { canReadInPlace, openSocket, type Reads, readAccepted, writeDirectly } from './socket-io.ts';

const READ_BUFFER_BYTES = 256 * 1024;
/** Reads are collected from so many connections on, and up to this size. Otherwise the core runs at once. */
const COLLECTING_CONNECTIONS = 8;
const COLLECTED_READ_BYTES = 8 * 1024;
const SLICE_BYTES = 256 * 1024;
const KEPT_SLICES = 8;

/** What a connection tells the core: the socket server, or the channel that opened it. */
type Listener = PeerListener & Partial<Pick<SocketServer, 'wrote'>>;

/** TLS for one listener. `secured` is called after a handshake in which the other end was accepted. */
export interface TlsEnd {
  accept(raw: Socket, secured: (certificate: Uint8Array | undefined) => void): Socket;
  connect(address: NodeAddress, secured: () => void): Socket;
}

/** One connection and what is still to be written to it. */
interface Line {
  readonly id: ConnectionId;
  readonly listener: Listener;
  readonly socket: Socket;
  readonly parts: OutgoingPart[];
  /** Bytes of the first part, a file region, that were written already. */
  regionDone: number;
  /** Slices that the socket still holds. */
  readonly lent: Uint8Array[];
  dirty: boolean;
  /** True while the socket holds bytes that the kernel would not take. */
  writing: boolean;
  readonly written: () => void;
  certificate: Uint8Array | undefined;
}

export interface NodeNetworkOptions {
  /** `false` takes plain `data` events, whatever this Node can do. */
  readonly readInPlace?: boolean;
}

export class NodeNetwork implements PeerNetwork {
  readonly #lines = new Map<ConnectionId, Line>();
  readonly #readBuffer = new Uint8Array(READ_BUFFER_BYTES);
  /** Small reads since the core ran. */
  readonly #collected = new Uint8Array(READ_BUFFER_BYTES);
  #collectedBytes = 0;
  readonly #inPlace: boolean;
  readonly #slices: Uint8Array[] = [];
  readonly #hosts = new HostAddresses();
  #dirty: Line[] = [];
  #nextId = 1;
  readonly #servers: Server[] = [];
  #tls: ReadonlyMap<string, TlsEnd> = new Map();
  #listener: Listener | undefined;
  #wake: () => void = () => {};
  #serves: () => boolean = () => false;

  constructor(options: NodeNetworkOptions = {}) {
    this.#inPlace = (options.readInPlace ?? true) && canReadInPlace();
  }

  /**
   * Connects the core: the listener for events, and the function that runs its actors afterwards. While
   * `serves` is false new connections are closed.
   */
  attach(listener: Listener | undefined, wake: () => void, serves: () => boolean = () => true): void {
    this.#listener = listener;
    this.#wake = wake;
    this.#serves = serves;
  }

  /** Gives TLS to the listeners of these names, before they are opened. */
  secure(tls: ReadonlyMap<string, TlsEnd>): void {
    this.#tls = tls;
  }

  /**
   * Opens one more listener and returns its port, which matters when 0 was asked for. Rejects with Node's
   * error when it cannot.
   */
  listen(host: string, port: number, name?: string): Promise<number> {
    const server = createServer({ pauseOnConnect: true, noDelay: true, keepAlive: true }, (socket) =>
      this.#accept(socket, name),
    );
    this.#servers.push(server);
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host, port, backlog: 1024 }, () => {
        server.off('error', reject);
        server.on('error', () => undefined); // A connection that could not be accepted; the others go on.
        resolve((server.address() as AddressInfo).port);
      });
    });
  }

  /** Accepts nothing any more and closes every connection. */
  async shutdown(): Promise<void> {
    const closed = this.#servers.splice(0).map((server) => new Promise((done) => server.close(done)));
    for (const line of [...this.#lines.values()]) line.socket.destroy();
    await Promise.all(closed);
  }

  send(connection: ConnectionId, parts: readonly OutgoingPart[]): void {
    const line = this.#lines.get(connection);
    if (line === undefined) {
      for (const part of parts) if (!(part instanceof Uint8Array)) part.release();
      return;
    }
    for (const part of parts) line.parts.push(part);
    if (line.dirty) return;
    line.dirty = true;
    this.#dirty.push(line);
  }

  pause(connection: ConnectionId): void {
    this.#lines.get(connection)?.socket.pause();
  }

  resume(connection: ConnectionId): void {
    this.#lines.get(connection)?.socket.resume();
  }

  close(connection: ConnectionId): void {
    this.#lines.get(connection)?.socket.destroy();
  }

  addressOf(host: string): string | undefined {
    return this.#hosts.addressOf(host);
  }

  certificateOf(connection: ConnectionId): Uint8Array | undefined {
    return this.#lines.get(connection)?.certificate;
  }

  /** Writes what the turns sent. True when a `sent` event was delivered. */
  flush(): boolean {
    if (this.#dirty.length === 0) return false;
    const dirty = this.#dirty;
    this.#dirty = [];
    let delivered = false;
    for (const line of dirty) {
      line.dirty = false;
      if (!line.writing && this.#write(line)) delivered = true;
    }
    return delivered;
  }

  connect(address: NodeAddress, listener: PeerListener, tlsOf?: string): ConnectionId {
    const id = this.#nextId++;
    const reads = this.#reads(id, listener);
    const tls = tlsOf === undefined ? undefined : this.#tls.get(tlsOf);
    assert(tlsOf === undefined || tls !== undefined, `the node has TLS for ${tlsOf}`);
    const opened = (): void => {
      socket.setNoDelay(true).setKeepAlive(true);
      listener.opened(id, canonicalAddress(socket.remoteAddress ?? ''));
      this.#wake();
    };
    const socket: Socket =
      tls?.connect(address, opened).on('data', reads.bytes) ??
      openSocket(reads, this.#inPlace).connect(address, opened);
    this.#add(id, socket, listener);
    return id;
  }

  #accept(accepted: Socket, listenerName: string | undefined): void {
    if (!this.#serves()) {
      accepted.destroy();
      return;
    }
    const id = this.#nextId++;
    const listener = this.#listener!;
    // The line is known before the first byte can arrive: reads are delivered by the event loop, never from
    // inside this call.
    const reads = this.#requestReads(id, listener);
    const secured = (certificate: Uint8Array | undefined): void => {
      line.certificate = certificate;
      // A paused socket must hold back the bytes that it has decrypted already, which only its stream does.
      if (socket.isPaused() || socket.readableLength > 0) socket.on('data', reads.bytes);
      else readAccepted(socket, reads, this.#inPlace);
    };
    const tls = listenerName === undefined ? undefined : this.#tls.get(listenerName);
    // AUN-029
    const socket: Socket = tls?.accept(accepted, secured) ?? readAccepted(accepted, reads, this.#inPlace);
    const line = this.#add(id, socket, listener);
    listener.opened(id, canonicalAddress(socket.remoteAddress ?? ''), listenerName);
    this.#wake();
  }

  #reads(id: ConnectionId, listener: Listener): Reads {
    return {
      buffer: () => listener.readInto(id) ?? this.#readBuffer,
      bytes: (view: Uint8Array) => {
        listener.received(id, view);
        this.#wake();
        listener.expire();
      },
    };
  }

  #requestReads(id: ConnectionId, listener: Listener): Reads {
    return {
      buffer: () => listener.readInto(id) ?? this.#readBuffer,
      bytes: (view: Uint8Array) => {
        if (this.#collects(view.length)) listener.received(id, this.#collect(view));
        else {
          listener.received(id, view);
          // TLS delivers a large frame in pieces of 16 KiB; the core has work only after the last one.
          if (listener.readInto(id) === undefined) this.#handleReads();
        }
      },
    };
  }

  #collects(length: number): boolean {
    return (
      this.#lines.size >= COLLECTING_CONNECTIONS &&
      length <= COLLECTED_READ_BYTES &&
      this.#collectedBytes + length <= this.#collected.length
    );
  }

  /** Copies a read, and lets the core run after the sockets that are ready now. */
  #collect(view: Uint8Array): Uint8Array {
    const start = this.#collectedBytes;
    if (start === 0) setImmediate(() => this.#handleReads());
    this.#collected.set(view, start);
    this.#collectedBytes += view.length;
    return this.#collected.subarray(start, this.#collectedBytes);
  }

  #handleReads(): void {
    this.#wake();
    this.#listener!.expire();
    this.#collectedBytes = 0;
  }

  #add(id: ConnectionId, socket: Socket, listener: Listener): Line {
    const line: Line = {
      id,
      listener,
      socket,
      parts: [],
      regionDone: 0,
      lent: [],
      dirty: false,
      writing: false,
      written: () => this.#written(line),
      certificate: undefined,
    };
    this.#lines.set(id, line);
    socket.on('error', () => socket.destroy());
    socket.on('close', () => this.#closed(line));
    return line;
  }

  #closed(line: Line): void {
    this.#lines.delete(line.id);
    for (const part of line.parts) if (!(part instanceof Uint8Array)) part.release();
    line.parts.length = 0;
    this.#returnSlices(line);
    line.listener.closed(line.id);
    this.#wake();
  }

  /** The last byte of a write that the kernel did not take at once has been taken. */
  #written(line: Line): void {
    if (!line.writing || line.socket.writableLength > 0 || line.socket.destroyed) return;
    line.writing = false;
    this.#returnSlices(line);
    if (line.parts.length > 0) line.listener.wrote?.(line.id);
    this.#write(line);
    this.#wake();
  }

  /** Writes on until all is out or the kernel takes no more. True when all is out, after telling the core. */
  #write(line: Line): boolean {
    try {
      while (line.parts.length > 0) {
        this.#writeSome(line);
        if (line.socket.destroyed) return false;
        if (line.socket.writableLength > 0) {
          line.writing = true;
          return false;
        }
        this.#returnSlices(line); // The kernel has copied them.
      }
    } catch (fault) {
      if (!(fault instanceof DiskFault)) throw fault;
      line.socket.destroy(fault);
      return false;
    }
    line.listener.sent(line.id);
    return true;
  }

  /** Writes all parts up to and including the first slice of a file region, in one system call. */
  #writeSome(line: Line): void {
    const { socket, parts } = line;
    const [first] = parts;
    if (parts.length === 1 && first instanceof Uint8Array) {
      parts.pop();
      const sentBytes = writeDirectly(socket, first);
      if (sentBytes < first.length) socket.write(first.subarray(sentBytes), line.written);
      return;
    }
    socket.cork();
    try {
      let taken = 0;
      for (const part of parts) {
        if (!(part instanceof Uint8Array)) {
          if (this.#writeSlice(line, part)) taken += 1;
          break;
        }
        taken += 1;
        socket.write(part, taken === parts.length ? line.written : undefined);
      }
      parts.splice(0, taken);
    } finally {
      socket.uncork();
    }
  }

  /** Writes the next slice of a region; true when it was the last, and the region is released. */
  #writeSlice(line: Line, region: Exclude<OutgoingPart, Uint8Array>): boolean {
    const length = Math.min(SLICE_BYTES, region.length - line.regionDone);
    const slice = this.#slices.pop() ?? new Uint8Array(SLICE_BYTES);
    line.lent.push(slice);
    const view = slice.subarray(0, length);
    const read = length === 0 ? 0 : region.file.read(region.position + line.regionDone, view);
    if (read < length) throw new DiskFault('EIO', region.file.path, 'a file region ends before its length');
    line.socket.write(view, line.written);
    line.regionDone += length;
    if (line.regionDone < region.length) return false;
    line.regionDone = 0;
    region.release();
    return true;
  }

  #returnSlices(line: Line): void {
    for (const slice of line.lent) if (this.#slices.length < KEPT_SLICES) this.#slices.push(slice);
    line.lent.length = 0;
  }
}

/**
 * Reads the traffic between a broker and ZooKeeper, to see whether ZooKeeper refuses the broker its id. A
 * broker that was killed may restart before its old session has expired. It may then exit, which is no crash.
 *
 * Shape   the registration is the creation of /brokers/ids/ID, alone or in a multi, and the refusal is
 *         NODEEXISTS. A connection that cannot be read shows no refusal.
 */
import { FrameSplitter } from '../../conformance/wire/frames.ts';
import { WireError } from '../../conformance/wire/wire-error.ts';
import {
  decodeZkReply,
  decodeZkRequest,
  xidOf,
  type ZkOperationName,
} from '../../conformance/wire/zookeeper.ts';
import type { Tap } from '../common/links.ts';

export class RegistrationWatch {
  readonly path: string;
  /** Whether ZooKeeper has refused the last registration that it has answered. */
  isRefused = false;

  constructor(brokerId: number) {
    this.path = `/brokers/ids/${brokerId}`;
  }

  /** Returns the reader for one new connection. */
  readonly newTap = (): Tap => {
    const [requests, replies] = [new FrameSplitter(), new FrameSplitter()];
    /** The operations of the registrations without a reply, by xid. */
    const open = new Map<number, ZkOperationName>();
    // The first frame in each direction opens the session, and has another format.
    const opened = new Set<FrameSplitter>();

    return (direction, bytes) => {
      const frames = direction === 'request' ? requests : replies;
      for (const frame of frames.take(bytes)) {
        try {
          if (!opened.has(frames)) opened.add(frames);
          else if (direction === 'request') this.#noteRequest(frame, open);
          else this.#noteReply(frame, open);
        } catch (error) {
          if (!(error instanceof WireError)) throw error;
        }
      }
    };
  };

  #noteRequest(frame: Uint8Array, open: Map<number, ZkOperationName>): void {
    const request = decodeZkRequest(frame);
    const parts = request ? (request.operations ?? [request]) : [];
    if (parts.some(({ op, fields }) => op.startsWith('create') && fields.path === this.path))
      open.set(request!.xid, request!.op);
  }

  #noteReply(frame: Uint8Array, open: Map<number, ZkOperationName>): void {
    const op = open.get(xidOf(frame));
    if (op === undefined) return;
    const reply = decodeZkReply(op, frame);
    open.delete(reply.xid);
    this.isRefused = [reply, ...(reply.results ?? [])].some(({ error }) => error === 'NODEEXISTS');
  }
}

/**
 * Reads the frames between brokers and ZooKeeper.
 *
 * Shape   a response has the name of its request. The first frame of a connection has no header.
 */
import { Reader } from '../../../reference/core/protocol/reader.ts';
import { errorOf } from '../../../reference/zookeeper/wire/error-codes.ts';
import type { Field } from '../../../reference/zookeeper/wire/jute.ts';
import * as wire from '../../../reference/zookeeper/wire/messages.ts';
import { readOperation } from '../../../reference/zookeeper/wire/operations.ts';
import type { Decoded, Protocol } from './protocol.ts';

const names = new Map<number, string>(Object.entries(wire.opCodes).map(([name, code]) => [code, name]));
const reads = ['exists', 'getData', 'getChildren', 'getChildren2'];
const answers: Readonly<Record<string, Field<object>>> = {
  exists: wire.statResponse,
  setData: wire.statResponse,
  getData: wire.getDataResponse,
  getChildren: wire.getChildrenResponse,
  getChildren2: wire.getChildren2Response,
  create2: wire.create2Response,
};

export class ZooKeeperMessages implements Protocol {
  readonly #asked = new Map<string, string>();

  request(frame: Uint8Array, connection: string): Decoded {
    const reader = new Reader(frame);
    const { xid, type } = wire.requestHeader.read(reader);
    // A connect request begins with the protocol version 0, which is no xid.
    if (xid === 0) return decoded('connect', wire.connectRequest.read(new Reader(frame)));
    const api = names.get(type) ?? `operation ${type}`;
    this.#asked.set(`${connection} ${xid}`, api);
    if (reads.includes(api)) return decoded(api, wire.readRequest.read(reader));
    return decoded(
      api,
      api === 'multi' ? { operations: operationsIn(reader) } : (readOperation(type, reader) ?? {}),
    );
  }

  response(frame: Uint8Array, connection: string): Decoded {
    const reader = new Reader(frame);
    const { xid, zxid, errorCode } = wire.replyHeader.read(reader);
    if (xid === 0) return decoded('connect', wire.connectResponse.read(new Reader(frame)));
    if (xid === wire.xids.event) return decoded('watch event', wire.event.read(reader));
    const api = this.#asked.get(`${connection} ${xid}`) ?? 'answer';
    if (errorCode !== 0) return { ...decoded(api, { zxid }), error: errorOf(errorCode) };
    return decoded(api, { zxid, ...answers[api]?.read(reader) });
  }
}

const decoded = (api: string, fields: object): Decoded => ({
  api,
  fields,
  error: undefined,
  isRoutine: api === 'ping',
});

function operationsIn(reader: Reader): unknown[] {
  const operations: unknown[] = [];
  for (let next = wire.multiHeader.read(reader); !next.done; next = wire.multiHeader.read(reader))
    operations.push(readOperation(next.type, reader));
  return operations;
}

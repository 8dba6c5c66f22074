/** Tests that only ZooKeeper's last answer to the creation of the broker's own znode is a refusal. */
import { expect, test } from 'vitest';
import { framed } from '../../conformance/driver/subject/session.ts';
import { Writer } from '../../conformance/wire/writer.ts';
import { encodeConnect, encodeZkRequest } from '../../conformance/wire/zookeeper.ts';
import { RegistrationWatch } from './registration-watch.ts';

const [ok, noAuth, nodeExists] = [0, -102, -110];

function reply(xid: number, code: number): Uint8Array {
  const writer = new Writer();
  writer.int32(xid);
  writer.int64(0n);
  writer.int32(code);
  if (code === ok) writer.int32(0); // The path that was created.
  return writer.finish();
}

test.each<[string, boolean, [path: string, code: number][]]>([
  ['the id is taken', true, [['/brokers/ids/1', nodeExists]]],
  ['nothing is sent', false, []],
  ['a parent exists', false, [['/brokers/ids', nodeExists]]],
  ['another id is taken', false, [['/brokers/ids/10', nodeExists]]],
  ['the error is another one', false, [['/brokers/ids/1', noAuth]]],
  [
    'a later registration succeeds',
    false,
    [
      ['/brokers/ids/1', nodeExists],
      ['/brokers/ids/1', ok],
    ],
  ],
])('if %s, the broker is refused: %s', (_, isRefused, creations) => {
  const watch = new RegistrationWatch(1);
  const tap = watch.newTap();
  const pass = (direction: 'request' | 'response', payload: Uint8Array): void => {
    for (const byte of framed(payload)) tap(direction, Buffer.of(byte));
  };

  pass('request', encodeConnect(6_000));
  pass('response', new Uint8Array(37));
  for (const [xid, [path, code]] of creations.entries()) {
    pass('request', encodeZkRequest(xid + 1, { op: 'create', fields: { path, data: null, flags: 1 } }));
    pass('response', reply(xid + 1, code));
  }
  expect(watch.isRefused).toBe(isRefused);
});

/**
 * Goal:   what was appended is there after the next start; an unfinished end is cut off, and other damage is
 *         refused.
 * Method: a log on a simulated disk, whose file is cut or changed at every byte.
 */
import { beforeEach, expect, test } from 'vitest';
import { nodeDigest } from '../../hosts/node/ports/digest.ts';
import { SimDisk } from '../../hosts/sim/sim-disk.ts';
import { seededRandom } from '../../testing/disk-random.ts';
import { ZkDatabase } from '../tree/zk-database.ts';
import { DamagedLog, LOG_NAME, TransactionLog } from './transaction-log.ts';

const path = `zk/${LOG_NAME}`;
const newDisk = () => new SimDisk({ random: seededRandom(1) });
let disk = newDisk();
beforeEach(() => {
  disk = newDisk();
  disk.makeDirectory('zk');
});

const parts = () => ({ disk, digest: nodeDigest(), directory: 'zk' });

/** A database whose transactions are appended one by one, with a session to write in. */
function open() {
  const database = new ZkDatabase((transaction) => log.append([transaction], database));
  const log = TransactionLog.open(parts(), database);
  const [session] = database.sessions.values();
  const { id } = session ?? database.openSession(1_000, new Uint8Array(16), 0);
  const write = (name, size = 1) =>
    database.write({ op: 'create', path: name, data: new Uint8Array(size), mode: 'ephemeral' }, id, 0);
  return { database, log, write };
}

/** The children of the root after a start on the given bytes. */
function namesIn(bytes) {
  const file = disk.open(path, 'write');
  file.truncate(0);
  file.write(0, [bytes]);
  file.close();
  const { database, log } = open();
  log.close();
  return [...database.znodes.get('/').children].filter((name) => name !== 'zookeeper').join('');
}

function bytesOf() {
  const file = disk.open(path, 'read');
  const bytes = new Uint8Array(file.size());
  file.read(0, bytes);
  file.close();
  return bytes;
}

test('an unfinished write at the end is cut off, wherever it ends', () => {
  const { log, write } = open();
  write('/a');
  const complete = bytesOf().length;
  write('/b');
  log.close();
  const bytes = bytesOf();
  expect(namesIn(bytes)).toBe('ab');
  for (let end = complete; end < bytes.length; end++) {
    expect(namesIn(bytes.subarray(0, end))).toBe('a');
    expect(disk.sizeOf(path)).toBe(complete);
    const torn = bytes.slice();
    torn.fill(0, end);
    expect(namesIn(torn)).toBe('a');
  }
});

test('damage before complete transactions is refused, whichever byte it is', () => {
  const { log, write } = open();
  write('/a');
  write('/b');
  const last = bytesOf().length;
  write('/c');
  log.close();
  const bytes = bytesOf();
  for (let at = 0; at < last; at++) {
    const damaged = bytes.slice();
    damaged[at] ^= 0x10;
    expect(() => namesIn(damaged), `byte ${at}`).toThrow(DamagedLog);
  }
});

test('a large log is replaced by a snapshot, and nothing is lost', () => {
  const { log, write } = open();
  const names = Array.from({ length: 30 }, (_, at) => String.fromCharCode(65 + at));
  let most = 0;
  for (const name of names) {
    write(`/${name}`, 400_000);
    write(`/${name}/x`);
    most = Math.max(most, disk.sizeOf(path));
  }
  log.close();
  const { database } = open();
  expect([...database.znodes.get('/').children].sort()).toEqual([...names, 'zookeeper'].sort());
  expect(database.sessions.size).toBe(1);
  expect(most).toBeLessThan(2.5 * 30 * 400_000);
  expect(disk.list('zk').map(({ name }) => name)).toEqual([LOG_NAME]);
});

test('an unfinished snapshot beside the log is ignored', () => {
  const { log, write } = open();
  write('/a');
  log.close();
  const file = disk.open(`${path}.new`, 'create');
  file.write(0, [new Uint8Array(100)]);
  file.close();
  expect(namesIn(bytesOf())).toBe('a');
});

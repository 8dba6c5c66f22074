/**
 * What every remote tier does. `npm run test:long` runs it on the simulator, a directory and imitations of S3
 * and HDFS; `npm run test:external` on the real servers.
 *
 * Errors  an assertion of node:assert.
 */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { DiskFile } from '../core/ports/disk.ts';
import type { FileRegion, OutgoingPart } from '../core/ports/network.ts';
import type {
  ByteRange,
  RemoteReadResult,
  RemoteStore,
  RemoteWriteResult,
} from '../core/ports/remote-store.ts';
import { nodeDisk } from '../hosts/node/ports/node-disk.ts';

/** The calls of a store as promises. `deliver` lets a simulated store work. */
export class StoreCalls {
  readonly store: RemoteStore;
  readonly #deliver: () => void;

  constructor(store: RemoteStore, deliver: () => void = () => undefined) {
    this.store = store;
    this.#deliver = deliver;
  }

  put(key: string, ...parts: OutgoingPart[]): Promise<RemoteWriteResult> {
    return this.#result((done) => this.store.put(key, parts, done));
  }

  get(key: string, range?: ByteRange): Promise<RemoteReadResult> {
    return this.#result((done) => this.store.get(key, range, done));
  }

  remove(key: string): Promise<RemoteWriteResult> {
    return this.#result((done) => this.store.remove(key, done));
  }

  async #result<Result>(call: (done: (result: Result) => void) => void): Promise<Result> {
    let isHeard = false;
    const result = new Promise<Result>((done) =>
      call((heard) => {
        isHeard = true;
        done(heard);
      }),
    );
    assert.ok(!isHeard, 'a result comes after its call has returned');
    this.#deliver();
    return await result;
  }
}

export interface CountedRegion extends FileRegion {
  releases: number;
}

/** A file with these bytes, whose name is gone, as that of a deleted segment. */
export async function withRegions(
  bytes: Uint8Array,
  use: (region: (position: number, length: number) => CountedRegion, file: DiskFile) => Promise<void>,
): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'ktck-regions-'));
  writeFileSync(join(directory, 'segment'), bytes);
  const file = nodeDisk(directory).open('segment', 'write');
  rmSync(directory, { recursive: true });
  const region = (position: number, length: number): CountedRegion => {
    const counted = { file, position, length, releases: 0, release: () => void counted.releases++ };
    return counted;
  };
  await use(region, file).finally(() => file.close());
}

const DONE = { kind: 'done' };
const MISSING = { kind: 'missing' };
/** More than one part of a multipart upload. */
const LARGE_BYTES = 9 * 1024 * 1024 + 17;
const keyOf = (suffix: string): string =>
  `a.b_c-0-isyL-iy3SGqn7HQhd4YaHw/00000000000000000000-${randomBytes(16).toString('base64url')}.${suffix}`;

function assertBytes(result: RemoteReadResult, expected: Uint8Array): void {
  assert.ok(
    result.kind === 'done',
    `expected bytes, not ${result.kind === 'failed' ? result.reason : 'none'}`,
  );
  assert.equal(result.bytes.length, expected.length);
  assert.ok(Buffer.compare(result.bytes, expected) === 0, 'the bytes differ');
}

export const remoteStoreContract: Readonly<Record<string, (calls: StoreCalls) => Promise<void>>> = {
  async 'returns the bytes of the last put'(calls) {
    const [key, bytes] = [keyOf('index'), randomBytes(300)];
    assert.deepEqual(await calls.put(key, randomBytes(500)), DONE);
    assert.deepEqual(await calls.put(key, bytes.subarray(0, 100), bytes.subarray(100)), DONE);
    assertBytes(await calls.get(key), bytes);
  },

  async 'shortens a range at the end of the object'(calls) {
    const [key, bytes] = [keyOf('log'), randomBytes(300)];
    assert.deepEqual(await calls.put(key, bytes), DONE);
    for (const position of [0, 1, 299, 300, 301])
      for (const length of [0, 1, 300, 2 ** 31 - 1])
        assertBytes(await calls.get(key, { position, length }), bytes.subarray(position, position + length));
  },

  async 'keeps an empty object'(calls) {
    const key = keyOf('timeindex');
    assert.deepEqual(await calls.put(key, new Uint8Array()), DONE);
    assertBytes(await calls.get(key), new Uint8Array());
    assertBytes(await calls.get(key, { position: 0, length: 10 }), new Uint8Array());
  },

  async 'reports a removed object as missing, and removes it a second time'(calls) {
    const [key, other] = [keyOf('log'), keyOf('log')];
    assert.deepEqual(await calls.get(`never-${key}`), MISSING);
    assert.deepEqual(await calls.remove(`never-${key}`), DONE);
    for (const one of [key, other]) assert.deepEqual(await calls.put(one, Uint8Array.of(1)), DONE);
    assert.deepEqual(await calls.remove(key), DONE);
    assert.deepEqual(await calls.remove(key), DONE);
    assert.deepEqual(await calls.get(key), MISSING);
    assert.deepEqual(await calls.get(key, { position: 0, length: 1 }), MISSING);
    assertBytes(await calls.get(other), Uint8Array.of(1));
  },

  async 'stores regions of a file, and releases each once'(calls) {
    const bytes = randomBytes(LARGE_BYTES);
    await withRegions(bytes, async (region) => {
      const [whole, mixed] = [keyOf('log'), keyOf('log')];
      const regions = [region(0, LARGE_BYTES), region(7, 1_000), region(2_000, LARGE_BYTES - 2_000)] as const;
      const between = bytes.subarray(1_007, 2_000);
      const results = [calls.put(whole, regions[0]), calls.put(mixed, regions[1], between, regions[2])];
      assert.deepEqual(await Promise.all(results), [DONE, DONE]);
      for (const { releases } of regions) assert.equal(releases, 1);
      assertBytes(await calls.get(whole), bytes);
      assertBytes(await calls.get(mixed), bytes.subarray(7));
      const position = 8 * 1024 * 1024 - 5;
      assertBytes(await calls.get(whole, { position, length: 10 }), bytes.subarray(position, position + 10));
    });
  },

  async 'releases the regions of a cancelled put at once, and delivers no result'(calls) {
    await withRegions(randomBytes(100), async (region) => {
      const [part, results] = [region(0, 100), [] as unknown[]];
      const call = calls.store.put(keyOf('log'), [part], (result) => results.push(result));
      call.cancel();
      call.cancel();
      assert.equal(part.releases, 1);
      assert.deepEqual(await calls.put(keyOf('log'), Uint8Array.of(1)), DONE);
      assert.deepEqual([results, part.releases], [[], 1]);
    });
  },
};

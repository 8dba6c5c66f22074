import { expect, test } from 'vitest';
import { IndexFile } from './index-file.ts';

test.each(['write', 'sync'])('closes its file if the %s fails', (failing) => {
  let open = 0;
  const file = {
    write() {},
    sync() {},
    close: () => open--,
    [failing]() {
      throw new Error('the disk has failed');
    },
  };
  const disk = {
    exists: () => false,
    open() {
      open++;
      return file;
    },
  };
  const index = new IndexFile(disk, '0.index', 8);

  expect(() => {
    index.write(1, () => new Uint8Array(8));
    index.sync();
  }).toThrow('the disk has failed');
  expect(open).toBe(0);
});

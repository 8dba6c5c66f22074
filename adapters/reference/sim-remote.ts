/** Implements the `remote.*` operations on the remote tier of the simulator. */
import type { SimRemoteStore } from '../../reference/hosts/sim/sim-remote-store.ts';
import { type Handlers, Refused } from '../common/subject.ts';

export function simRemoteHandlers(store: () => SimRemoteStore): Handlers {
  const objectAt = (key: string): Uint8Array => {
    const bytes = store().object(key);
    if (bytes === undefined) throw new Refused('ENOENT', `the remote tier has no object ${key}`);
    return bytes;
  };
  return {
    'remote.list': async ({ prefix }) => {
      const keys = store()
        .keys()
        .filter((key) => key.startsWith(prefix));
      return { objects: keys.map((key) => ({ key, sizeBytes: objectAt(key).length })) };
    },
    'remote.read': async ({ key }) => ({ bytes: objectAt(key).toBase64() }),
    'remote.write': async ({ key, bytes }) => {
      store().setObject(key, Uint8Array.fromBase64(bytes));
      return {};
    },
    'remote.remove': async ({ key }) => {
      store().setObject(key, undefined);
      return {};
    },
    'remote.set': async ({ isDown }) => {
      store().set(isDown ? { failPercent: 100 } : {});
      return {};
    },
  };
}

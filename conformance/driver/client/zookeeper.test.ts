import { expect, test } from 'vitest';
import { CaseEnded } from '../endings.ts';
import { ZooKeeper } from './zookeeper.ts';

test('a read ends the case if the server closes every session', async () => {
  let sessions = 0;
  const connect = async () => {
    if (++sessions > 100) throw new Error('the client keeps reconnecting');
    const replies = [{ kind: 'frame', frame: new Uint8Array(16).fill(1) }, { kind: 'closed' }];
    return { sendFrame: async () => undefined, receiveFrame: async () => replies.shift() };
  };
  const zookeeper = await ZooKeeper.open({ client: { connect }, cluster: { zookeeper: 1 } });

  await expect(zookeeper.get('/controller')).rejects.toBeInstanceOf(CaseEnded);
  expect(sessions).toBe(4);
});

import { afterEach, expect, test, vi } from 'vitest';
import { Transactions } from './transactions.ts';
import { Transactor } from './transactor.ts';

afterEach(() => vi.restoreAllMocks());

test.each([
  ['that has begun before an abort takes no further step', true, 0],
  ['without an abort advances both producers', false, 5],
])('work %s', async (_, aborts, steps) => {
  const attempt = vi.spyOn(Transactor.prototype, 'attempt').mockResolvedValue(true);
  const session = {
    context: { cluster: { avoidsKnownBug: () => false } },
    brokers: { client: {} },
    partition: { topic: 't' },
  };
  const slowRead = Promise.withResolvers();
  const transactions = new Transactions(session, { read: () => slowRead.promise }, { logs: [] });

  const working = transactions.work(1);
  if (aborts) await transactions.abortAll();
  attempt.mockClear();
  slowRead.resolve();
  await working;
  expect(attempt).toHaveBeenCalledTimes(steps);
});

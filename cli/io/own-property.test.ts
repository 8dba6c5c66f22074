/** Tests that a user's case cannot pass without the result of its fast-check property. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { withFailingProperties } from './own-property.ts';

const run = (body: () => unknown) =>
  withFailingProperties({ id: 'own/a', why: 'A test.', checks: ['PRD-007'], run: async () => body() }).run();

test('a case that does not await its property throws, and one beside it passes', async () => {
  const { promise: response, resolve: respond } = Promise.withResolvers<boolean>();
  const property = fc.property(fc.nat(), () => response);
  const check = async () => await fc.assert(property);

  const careful = run(check);
  await expect(run(() => void check())).rejects.toThrow('await fc.assert');
  respond(true);
  await expect(careful).resolves.toBeUndefined();
});

test('a failing property violates the first requirement of its case', async () => {
  const failing = run(async () => await fc.assert(fc.property(fc.nat(), async (n) => n < 5)));
  await expect(failing).rejects.toMatchObject({ ending: { kind: 'unexpected', requirement: 'PRD-007' } });
});

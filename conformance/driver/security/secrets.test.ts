/** The quick search for the beginnings of secrets must miss none. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { keepSecret, withoutSecrets } from './secrets.ts';

test.each(['Zq7x', 'Xk3-pässwörd', '密码口令密码口令'])('hides %s after any text', async (secret) => {
  keepSecret(secret);
  await fc.assert(
    fc.property(fc.string({ unit: 'binary' }), (before) => {
      expect(withoutSecrets(`${before} ${secret}`)).not.toContain(secret);
    }),
  );
  expect(withoutSecrets(secret)).toBe('*'.repeat(secret.length));
});

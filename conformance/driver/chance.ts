/**
 * Seeded random numbers and digests. All random values of a case come from here, so the seed repeats them.
 *
 * Shape   mulberry32, seeded with a hash of seed and owner; digests are SHA-256 in hexadecimal.
 */
import { createHash } from 'node:crypto';

/** SHA-256 of text or bytes, hexadecimal. */
export const digest = (content: string | Uint8Array): string =>
  createHash('sha256').update(content).digest('hex');

/**
 * A random number generator for one owner. Each owner has its own sequence, so its draws do not change those
 * of others.
 */
export function chanceOf(seed: number, owner: string): (bound: number) => number {
  let state = Number.parseInt(digest(`${seed}/${owner}`).slice(0, 8), 16);
  return (bound) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return Math.floor((((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296) * bound);
  };
}

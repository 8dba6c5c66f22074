/**
 * Goal    the exit code obeys its laws, whatever the broker, the selection, the baseline and the command.
 * Method  a seeded campaign in the simulator; each draw tries one law. `KTCK_ALL_CASES=1` runs all 500 draws.
 */
import { describe, expect, test } from 'vitest';
import { everyNth, repeating, seed } from '../support/sim-run.ts';
import { gateDraw } from './gate-draws.ts';
import { laws, Trial } from './gate-laws.ts';
import { newFolder } from './gate-runs.ts';

const drawsOfLaw = 100;

describe.each(laws.map(([title, law], at) => ({ title, law, at })))('$title', ({ law, at }) => {
  const first = ((seed - 1) * laws.length + at) * drawsOfLaw;
  const numbers = Array.from({ length: drawsOfLaw }, (_, index) => first + index);

  test.each(everyNth(10, numbers))('draw %i', async (number) => {
    const draw = gateDraw(number);
    const broken = await law(new Trial(draw, newFolder()));
    const { first, second, select, strict, hasBaseline } = draw;
    const drawn = JSON.stringify({ first: first.name, second: second.name, select, strict, hasBaseline });
    const again = `${repeating('tests/guarantees/gate-laws.long.test.ts')} -t 'draw ${number}$'`;
    expect(broken, `${broken}: ${drawn}\n${again}`).toBe(false);
  });
});

/** Tests that a wait is shortened only for a requirement that another case has awaited in full. */

import { describe, expect, test } from 'vitest';
import type { CaseContext } from '../../../case.ts';
import { promised } from '../../../driver/waits.ts';
import { make, verdictsOf, withSkippedSleeps } from '../../testing/scheduled-cases.ts';

describe.each(['waitFor', 'eventually'])('a state that %s awaits', (how) => {
  const never = Number.POSITIVE_INFINITY;

  /**
   * Each case gets its state after so many seconds. Returns the verdicts, each with the seconds of its last
   * wait.
   */
  async function waited(states: [number, string?][], more = {}): Promise<string[]> {
    const { subject, clock } = withSkippedSleeps();
    const seconds: number[] = [];
    const cases = states.map(([due, id = 'META-001'], at) => {
      const body = async ({ client, expect: check }: CaseContext): Promise<string> => {
        const beganMs = clock.nowMs;
        const read = async (): Promise<boolean> => {
          seconds[at] = Math.round((clock.nowMs - beganMs) / 1000);
          return clock.nowMs - beganMs >= due * 1000;
        };
        const waiting =
          how === 'waitFor'
            ? client.waitFor(promised(id, 'it'), read, Boolean)
            : client.eventually(read, Boolean);
        check(id, await waiting, 'the state').equals(true);
        return 'right';
      };
      return make(`${at}`, body, { checks: [...new Set(['META-001', id])], destructive: true });
    });
    const verdicts = await verdictsOf({ ...subject, ...more }, cases, { jobs: 1 });
    return verdicts.map((verdict, at) => `${verdict.slice(2)} ${seconds[at]}`);
  }

  test('is awaited in full only once', async () => {
    expect(await waited([[never], [never], [5]])).toEqual(['fail 90', 'fail 15', 'pass 5']);
  });

  test('may come late on a broker that has violated nothing, or another requirement', async () => {
    expect(await waited([[1], [80]])).toEqual(['pass 1', 'pass 80']);
    expect(await waited([[never], [80, 'META-002']])).toEqual(['fail 90', 'pass 80']);
  });

  test('gets twice the time that it has taken before, or that the subject states', async () => {
    expect(await waited([[20], [never], [35]])).toEqual(['pass 20', 'fail 90', 'pass 35']);
    expect(await waited([[never], [35]], { waits: { failoverMs: 20_000 } })).toEqual(['fail 90', 'pass 35']);
  });
});

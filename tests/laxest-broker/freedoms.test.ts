import { expect, test } from 'vitest';
import { requirementIds, requirements } from '../../spec/requirements/index.ts';
import { firstHarmful } from './bisect.ts';
import { laxestBrokers, withoutSwitch } from './freedoms.ts';
import { harmfulDifferences } from './results.ts';

test('each SHOULD and MAY of protocol about valid requests has a switch or a reason', () => {
  const taken = Object.values(laxestBrokers)
    .flat()
    .flatMap(({ departsFrom = [] }) => departsFrom);
  const open = requirementIds.filter((id) => {
    const { profile, trigger, status, text } = requirements[id];
    const isChoice = profile === 'protocol' && trigger !== 'invalid' && !status && /SHOULD|MAY/.test(text);
    return isChoice && !taken.includes(id) && !(id in withoutSwitch);
  });
  expect(open).toEqual([]);
  expect(taken.filter((id) => id in withoutSwitch)).toEqual([]);
});

test('bisection finds the last switch that a harm needs', async () => {
  const switches = [...'abcdefg'];
  for (const last of switches) {
    const harms = async (some) => some.includes('a') && some.includes(last);
    expect(await firstHarmful(switches, harms)).toBe(last);
  }
});

const unsupported = '{"failure":"UnsupportedVersionException"}';

test.each([
  ['another order', 'listTopics ["a","b"]', 'listTopics ["b","a"]', 'newest', 0],
  ['an unknown detail', 'produce {"logStartOffset":0}', 'produce {"logStartOffset":-1}', 'newest', 0],
  ['a wrong detail', 'produce {"logStartOffset":0}', 'produce {"logStartOffset":1}', 'newest', 1],
  ['an unknown offset', 'produce {"offset":0}', 'produce {"offset":-1}', 'oldest', 1],
  ['a missing call', 'exit "works"', '', 'oldest', 1],
  [
    'a call that needs a newer version',
    'maxTimestamp {"offset":1}',
    `maxTimestamp ${unsupported}`,
    'oldest',
    0,
  ],
  [
    'the same although it is offered',
    'maxTimestamp {"offset":1}',
    `maxTimestamp ${unsupported}`,
    'newest',
    1,
  ],
  [
    'the same for a call of a feature',
    'groupOffsets {"offset":1}',
    `groupOffsets ${unsupported}`,
    'oldest',
    1,
  ],
])('%s: %s against %s on the %s versions gives %i harms', (_, onReference, found, broker, harms) => {
  expect(harmfulDifferences([onReference], [found], broker, 1e12)).toHaveLength(harms);
});

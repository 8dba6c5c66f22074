import { expect, test } from 'vitest';
import { declares, malformedCitations, parseCitation } from './citation.ts';

const path = 'storage/api/src/main/java/org/example/Log.java';

test('a citation names a release, a module, a file in its jar and a symbol', () => {
  expect(parseCitation(`kafka@4.3.1:${path}#Log.roll`)).toEqual({
    release: '4.3.1',
    module: 'storage/api',
    file: 'org/example/Log.java',
    names: ['Log', 'roll'],
  });
});

test.each([
  ['a commit', `kafka@1eb7644:${path}`],
  ['a branch', `kafka@3.9:${path}`],
  ['a release that is not specified', `kafka@2.8.2:${path}`],
  ['a file that is in no source jar', 'kafka@4.3.1:docs/design.html'],
])('a requirement may not cite %s', (_, source) => {
  const faults = malformedCitations({ 'LOG-001': { source: [`kafka@3.9.2:${path}`, 'KIP-98', source] } });
  expect(faults).toEqual([expect.stringContaining(`LOG-001 cites ${source},`)]);
});

test.each([
  ['    public static Map<String, List<Long>> roll(int epoch) {', true],
  ['    private final long roll;', true],
  ['  private[log] def roll(): Unit = {', true],
  ['public record roll(long offset) {', true],
  ['    void rollBack() {', false],
  ['        log.roll(epoch);', false],
  ['        roll(epoch);', false],
  ['        return roll(epoch);', false],
  ['        Segment next = roll(epoch);', false],
  ['     * Calls def roll first.', false],
])('whether "%s" declares roll is %s', (code, isDeclared) => {
  expect(declares(code, 'roll')).toBe(isDeclared);
});

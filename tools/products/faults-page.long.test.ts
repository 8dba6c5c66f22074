/**
 * Tests that the figures of the README are those of the pages that it links, and that these agree with the
 * verdicts.
 */
import { globSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { javaProgram } from '../../cli/repro/java-program.ts';
import { knownBugs } from '../../conformance/judging/verdict/known-bugs.ts';
import { currentFaults, faultCounts } from './faults-page.ts';

const read = (path) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

test('the README counts the bugs of Apache Kafka as their page does', () => {
  const pattern = /(\d+) bugs in Apache.*?(\d+) of which.*?reported (\d+) of them/s;
  const { current, losing, knownUpstream } = faultCounts;
  const [, ...counts] = pattern.exec(read('README.md'));
  expect(counts.map(Number)).toEqual([current, losing, knownUpstream]);
});

test('each counted bug that loses records or gives wrong data has a Java program', () => {
  const worst = currentFaults.filter(({ harm }) => harm === 'lost records' || harm === 'wrong data');
  expect(worst.map(({ id }) => id)).toContain('FAULT-11');
  expect(worst.filter(({ id }) => javaProgram(id) === undefined).map(({ id }) => id)).toEqual([]);
});

test('each bug lists the releases whose published verdicts show it', () => {
  const paths = globSync('docs/generated/verdicts/apache-*.json', { cwd: `${import.meta.dirname}/../..` });
  const listed = knownBugs.flatMap(({ id, reproducedOn }) => reproducedOn.map((each) => `${id} ${each}`));
  const shown = paths.flatMap((path) => {
    const { subject, failures } = JSON.parse(read(path));
    return failures.flatMap(({ knownFault }) => (knownFault ? `${knownFault} ${subject.version}` : []));
  });
  expect(shown).toContain('FAULT-9 4.3.1');
  expect(shown.filter((each) => !listed.includes(each))).toEqual([]);
});

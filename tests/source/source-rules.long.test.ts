/**
 * Tests rules for source files that no compiler checks: no clock, random source or I/O in core code, no TO-DO
 * comments, and no paths of one machine.
 */
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '../..');
const tracked = execFileSync('git', ['ls-files', '--cached', '--others', '--exclude-standard'], {
  cwd: root,
  encoding: 'utf8',
})
  .split('\n')
  .filter((path) => path !== '' && existsSync(join(root, path)));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const sources = tracked.filter((path) => path.endsWith('.ts') && !path.includes('/generated/'));
const withoutComments = (text: string): string =>
  text.replace(/\/\*[\s\S]*?\*\//g, (comment) => comment.replace(/[^\n]/g, ' ')).replace(/\/\/.*$/gm, '');

/** Lines of `path` that match, as `path:line`. */
function hits(path: string, text: string, pattern: RegExp): string[] {
  return text
    .split('\n')
    .flatMap((line, index) => (pattern.test(line) ? [`${path}:${index + 1}: ${line.trim()}`] : []));
}

test('core code uses no clock, random source, timer, process or async', () => {
  const core = sources.filter(
    (path) =>
      /^reference\/(?!hosts\/|testing\/)/.test(path) && !/\.test\.ts$|\/generate[^/]*\.ts$/.test(path),
  );
  const impure =
    /\b(Date\.now|new Date|Math\.random|setTimeout|setInterval|setImmediate|performance\.|process\.(?!roles')|async |await )/;
  expect(core.flatMap((path) => hits(path, withoutComments(read(path)), impure))).toEqual([]);
  expect(core.length).toBeGreaterThan(20);
});

test('the reference decides on parsed settings, never on their text', () => {
  // Kafka reads TRUE and " true" as true. Only core/config knows how a text becomes a value.
  const byText =
    /[!=]== '(true|false)'|\.texts\.get\(|(topicConfig|configOf)\([^()]*\)\.get\(|\.get\('[a-z]+(\.[a-z]+){2,}'\)/i;
  expect("settings.get('unclean.leader.election.enable')").toMatch(byText);
  const deciding = sources.filter(
    (path) =>
      /^reference\/(?!core\/(config|protocol)\/|testing\/|simulation\/)/.test(path) &&
      !path.endsWith('.test.ts'),
  );
  expect(deciding.flatMap((path) => hits(path, withoutComments(read(path)), byText))).toEqual([]);
});

test('source files have no TO-DO comments or skipped tests', () => {
  // The pattern uses character classes, so that it does not match itself.
  const promise =
    /(\/\/|^\s*\/?\*).*\b(TO[D]O|FIX[M]E|X[X]X|HA[C]K)\b|\b(it|test|describe)\.(ski[p]|onl[y]|tod[o])\(/;
  expect('// TO' + 'DO: later').toMatch(promise);
  expect(sources.flatMap((path) => hits(path, read(path), promise))).toEqual([]);
});

test('cases look at what Produce answers, or store records with client.store', () => {
  // Metadata names a leader before it serves, so that a write whose answer is ignored can be missing later.
  // With acks=0 there is no answer.
  const ignored = /[;{})]\s*await client\.produce\((?!.*acks: 0)/;
  expect('for (const bytes of sent) await client.produce(topic, 0, bytes);').toMatch(ignored);
  const cases = sources.filter((path) => path.startsWith('conformance/suites/'));
  expect(cases.filter((path) => ignored.test(withoutComments(read(path))))).toEqual([]);
});

test('files contain no machine paths', () => {
  const text = tracked.filter(
    (path) =>
      /\.(ts|cjs|mjs|json|md|yaml|yml|java|sh|xml)$|^\.ci\//.test(path) && !/fixtures\/.*gz$/.test(path),
  );
  const machine = /(^|[^A-Za-z0-9_.])\/(work|root|farm)\/[a-z.]/;
  const self = 'tests/source/source-rules.long.test.ts';
  expect(text.filter((path) => path !== self).flatMap((path) => hits(path, read(path), machine))).toEqual([]);
});

test('the lock file contains every optional dependency it names', () => {
  const packages: Record<string, { optionalDependencies?: Record<string, string> }> = JSON.parse(
    read('package-lock.json'),
  ).packages;
  const missing = Object.entries(packages).flatMap(([path, entry]) =>
    Object.keys(entry.optionalDependencies ?? {})
      .filter((name) => !packages[`node_modules/${name}`] && !packages[`${path}/node_modules/${name}`])
      .map((name) => `${path} → ${name}`),
  );
  expect(missing).toEqual([]);
});

test('the site can highlight the language of every code block', () => {
  // TypeDoc warns of any other language, and a warning ends the build of the site.
  const known = [...JSON.parse(read('typedoc.json')).highlightLanguages, 'sh', 'js', 'ts', 'text'];
  const used = tracked
    .filter((path) => path.endsWith('.md'))
    .flatMap((path) => [...read(path).matchAll(/^ *```(\w+)/gm)].map(([, language]) => language));
  expect(used).toContain('yaml');
  expect([...new Set(used)].filter((language) => !known.includes(language))).toEqual([]);
});

test('a case that changes a setting of a broker does not run on the default cluster', () => {
  // In ZooKeeper mode, one of two concurrent changes of a broker can be lost.
  const changing = sources.filter(
    (path) =>
      path.endsWith('.case.ts') && /(until|untilValue|waitForConfig)\([^;]*\[BROKER,/.test(read(path)),
  );
  expect(changing.filter((path) => !/^ {2}(destructive: true|config: )/m.test(read(path)))).toEqual([]);
  expect(changing.length).toBeGreaterThan(4);
});

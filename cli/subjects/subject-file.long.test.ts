/**
 * Goal    a subject file that cannot be used is refused with file and line; a launch command runs in the
 *         folder of its file.
 * Method  invalid aliases, aliases that would fill the memory, unknown values and releases.
 */
import { expect, test } from 'vitest';
import schema from '../../spec/schemas/subject.schema.json' with { type: 'json' };
import { derivationError, unknownRelease } from './releases.ts';
import { parseSubjectFile } from './subject-file.ts';
import { launchOf } from './subject-settings.ts';

const bomb = [
  'a: &a [x, x, x, x, x, x, x, x, x, x]',
  ...['b', 'c', 'd', 'e', 'f'].map(
    (name, i) => `${name}: &${name} [${Array.from({ length: 10 }, () => `*${'abcde'[i]}`).join(', ')}]`,
  ),
].join('\n');

test.each([
  ['an alias that is not defined', 'name: *missing\n'],
  ['aliases that expand to too much', `${bomb}\n`],
])('refuses %s', (_, text) => {
  expect(() => parseSubjectFile('f', text)).toThrow(
    expect.objectContaining({
      name: 'CommandError',
      exitCode: 65,
      message: expect.stringMatching(/^f:1: .*\.$/),
    }),
  );
});

const head = 'schemaVersion: 1\nname: x\nversion: "1"\nkind: broker\n';

test.each([
  [
    'a release that does not exist',
    'claims:\n  profiles: [disk]\n  release: "5.0"\n',
    'f:7: Kafka 5.0 is not a known release',
  ],
  ['a Markdown fence', '```\n', 'f:5: this line is a Markdown fence: delete it'],
  ['a misspelt key', 'contorl: [kill]\n', 'f:5: contorl is not a known key (did you mean control?)'],
  ['an unknown value', 'control: [kill, reboot]\n', 'f:5: control.1 must be kill or restart'],
  [
    'a launch without a command',
    'launch:\n  argv: []\n',
    'f:6: launch.argv must NOT have fewer than 1 items',
  ],
  ['too many nodes', 'topology: {nodes: [3, 100000]}\n', 'f:5: ktck starts at most 32 nodes'],
  ['KRaft without controllers', 'topology: {nodes: [3], kraft: true}\n', 'add topology.controllers'],
  [
    'controllers beside ZooKeeper',
    'zookeeper: builtin\ntopology: {nodes: [3], controllers: [1]}\n',
    'f:6: with zookeeper',
  ],
  ['an address as ZooKeeper', 'zookeeper: 127.0.0.1:2181\n', 'f:5: zookeeper must be builtin'],
  ['a remote directory without config', 'control: [remoteDir]\n', 'add config beside remoteDir'],
  ['a service without a command', 'services:\n  store: {cwd: a}\n', 'f:6: services.store needs either argv'],
  [
    'a misspelt key of a service',
    'services:\n  store: {agrv: [a]}\n',
    'f:6: services.store.agrv is not a known key',
  ],
  ['fewer members than nodes', 'topology: {nodes: [3], members: {brokers: [{id: 4}]}}\n', 'has 3 brokers'],
  ['unused controllers', 'topology: {nodes: [1], members: {controllers: [{}]}}\n', 'has 0 controllers'],
  ['one id twice', 'topology: {nodes: [2], members: {brokers: [{id: 0}, {id: 0}]}}\n', 'have the id 0'],
  [
    'a member without a port',
    'topology: {nodes: [1], members: {brokers: [{address: a}]}}\n',
    'not an address',
  ],
  ['ZooKeeper without a port', 'zookeeper: {start: a, stop: b, addresses: [c]}\n', 'not an address'],
  ['a program without a name', 'launch: {argv: [""]}\n', 'f:5: the name of the program is empty'],
  ['NUL in an argument', 'launch: {argv: [a, "\\0"]}\n', 'launch has a NUL character'],
  ['NUL in a variable', 'commands: {start: a, kill: b, env: {"A\\0": c}}\n', 'commands has a NUL character'],
  ['two ways to start', 'launch: {argv: [a]}\ncommands: {start: a, kill: b}\n', 'f:6: launch and commands'],
  ['commands that end no node', 'commands: {start: a}\n', 'add commands.stop or commands.kill'],
  ['a pause without its end', 'commands: {start: a, kill: b, pause: c}\n', 'must have property resume'],
  ['power loss by commands', 'commands: {start: a, kill: b}\ncontrol: [powerLoss]\n', 'started by launch'],
  ['power loss without kill', 'launch: {argv: [a]}\ncontrol: [powerLoss]\n', 'add kill'],
  ['a control without its command', 'commands: {start: a, kill: b}\ncontrol: [wipe]\n', 'add commands.wipe'],
  [
    'fewer addresses than nodes',
    'commands: {start: a, kill: b, addresses: ["127.0.0.1:1"]}\ntopology: {nodes: [3]}\n',
    'name one address for each',
  ],
  [
    'a time with a unit',
    'waits: {failoverMs: 30s}\n',
    'must be a whole number of milliseconds: write 30000 for 30s',
  ],
  ['a time in words', 'waits: {failoverMs: soon}\n', 'a whole number of milliseconds, such as 30000'],
  ['a size with a unit', 'limits: {maxRecordBytes: 1MB}\n', 'a whole number of bytes, such as 1048576'],
  ['a number in quotes', 'limits: {maxTopics: "5"}\n', 'must be a whole number: remove the quotes'],
  ['one value in place of a list', 'control: kill\n', 'control must be a list, such as [kill]'],
  ['yes in place of true', 'topology: {nodes: [1], reuse: yes}\n', 'topology.reuse must be true or false'],
  ['a source that is no address', 'source: github\n', 'source must be a web address, such as https://'],
  [
    'a service in capitals',
    'services:\n  Store: {argv: [a]}\n',
    'f:6: services.Store must be a name of lower-case',
  ],
])('refuses %s', (_, text, message) => {
  expect(() => parseSubjectFile('f', head + text)).toThrow(message);
});

test.each([
  ['derivedFrom: 3.9', derivationError('3.9')],
  ['derivedFrom: "4.0"', derivationError('4.0')],
  ['derivedFrom: 9.9.9', derivationError('9.9.9')],
  ['claims: {profiles: [protocol], release: latest}', unknownRelease('latest')],
])('%s gets the message of its flag', (line, message) => {
  expect(() => parseSubjectFile('f', `${head}${line}\n`)).toThrow(message);
});

test('each pattern of the schema has words and a valid example for its message', () => {
  const patternsIn = (part) =>
    typeof part === 'object'
      ? [...(part.pattern ? [part] : []), ...Object.values(part).flatMap(patternsIn)]
      : [];
  const parts = patternsIn(schema);
  expect(parts.length).toBeGreaterThan(10);
  for (const { pattern, title, examples } of parts)
    expect([title, examples?.[0]], pattern).toEqual([
      expect.any(String),
      expect.stringMatching(new RegExp(pattern)),
    ]);
});

test('a launch command runs in the folder of its file', () => {
  const path = '/srv/broker/ktck.subject.yaml';
  const read = (more: string) =>
    launchOf(path, parseSubjectFile(path, `${head}launch:\n  argv: [./run]\n${more}`));
  expect(read('')).toEqual({
    launch: { argv: ['./run'], cwd: '/srv/broker' },
    control: ['kill', 'restart', 'pause'],
  });
  expect(read('  cwd: ../data\ncontrol: []\n')).toEqual({
    launch: { argv: ['./run'], cwd: '/srv/data' },
    control: [],
  });
  expect(launchOf(path, parseSubjectFile(path, head))).toBeUndefined();
});

test.each(['3.9', '4.0', '0.10', '4.3.1'])('reads the release %s as it is written', (release) => {
  const { claims } = parseSubjectFile('f', `${head}claims: {profiles: [protocol], release: ${release}}\n`);
  expect(claims?.release).toBe(release);
});

test.each([
  ['claims: {profiles: [disk], features: []}\n', /^f:5: claims.features is empty/],
  ['control: [kill, clock]\n', /^f:5: control.1 must be kill or/],
  ['claims:\n  profiles: [disk]\n  revision: abc\n', /^f:7: claims.revision is not a known key/],
  [
    'claims:\n  profiles: [disk]\n  features: [idempotense, tiered]\n',
    /^f:7: there is no feature "idempotense".*idempotence/,
  ],
])('refuses %j, and does not test less than it says', (text, message) => {
  expect(() => parseSubjectFile('f', head + text)).toThrow(
    expect.objectContaining({ exitCode: 65, message: expect.stringMatching(message) }),
  );
});

test.each([
  'waits:\n  # retentionMs: 10000\n',
  'waits:\n',
  'control:\n  # - kill\n',
  'security:\n  listeners:\n    # SSL: [9094]\n',
])('the key in %j counts as absent', (text) => {
  expect(parseSubjectFile('f', head + text)).toEqual(parseSubjectFile('f', head));
});

test('a variable without a value is refused, and one with an empty text is kept', () => {
  const withValue = (value) =>
    parseSubjectFile('f', `${head}launch:\n  argv: [a]\n  env:\n    A: ${value}\n`);
  expect(() => withValue('')).toThrow('launch.env.A must be a text');
  expect(withValue("''").launch.env).toEqual({ A: '' });
});

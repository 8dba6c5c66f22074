/**
 * Goal    settings are changed, layered and described as Apache Kafka 4.3.1 does it.
 * Method  transcripts: the answers are those that Apache Kafka 4.3.1 gave to the same requests, shortened;
 *         where OURS differs it says so.
 */
import { expect, test } from 'vitest';
import { type BrokerConfig, parseBrokerConfig } from './broker-config.ts';
import { changedSettings, SET } from './change-config.ts';
import { isConfigError } from './config-value.ts';
import { describeBroker, describeClusterDefault, describeTopic } from './describe-config.ts';
import { checkDynamicConfig, type DynamicLayer, layered } from './dynamic-config.ts';
import { BROKER, TOPIC } from './resource.ts';

const [DELETE, APPEND, SUBTRACT] = [1, 2, 3];

function file(texts: Record<string, string> = {}): BrokerConfig {
  const config = parseBrokerConfig(texts);
  if (isConfigError(config)) throw new TypeError(config.message);
  return config;
}

/** Lines of `operation name value`, one after another, on what is set. */
function changed(type: number, settings: Record<string, string>, operation: number, value: string | null) {
  const name = Object.keys(settings)[0] ?? (type === TOPIC ? 'cleanup.policy' : 'log.cleanup.policy');
  const change = { type, name: 'x', replace: false, changes: [{ name, operation, value }] };
  const result = changedSettings(new Map(Object.entries(settings)), change);
  return isConfigError(result) ? `${result.error} ${result.message}` : Object.fromEntries(result);
}

test('CFG-008: APPEND and SUBTRACT change a list, starting from the default', () => {
  const policy = (text: string) => ({ 'cleanup.policy': text });
  expect(changed(TOPIC, {}, APPEND, 'compact')).toEqual(policy('delete,compact'));
  expect(changed(TOPIC, policy('delete,compact'), APPEND, 'compact,delete')).toEqual(
    policy('delete,compact'),
  );
  expect(changed(TOPIC, policy('delete,compact'), SUBTRACT, 'delete')).toEqual(policy('compact'));
  expect(changed(TOPIC, policy('compact'), SUBTRACT, 'compact')).toEqual(policy(''));
  expect(changed(TOPIC, policy(''), APPEND, 'delete')).toEqual(policy('delete'));
  expect(changed(TOPIC, policy(' compact , delete '), SUBTRACT, 'delete')).toEqual(
    policy(' compact , delete '),
  );
  expect(changed(BROKER, {}, APPEND, 'compact')).toEqual({ 'log.cleanup.policy': 'delete,compact' });
});

test('CFG-007, CFG-008, CFG-027: SET, DELETE and their errors', () => {
  expect(changed(TOPIC, { 'retention.ms': '5' }, SET, '6')).toEqual({ 'retention.ms': '6' });
  expect(changed(TOPIC, { 'retention.ms': '5' }, DELETE, null)).toEqual({});
  expect(changed(TOPIC, { 'retention.ms': '5' }, APPEND, '1')).toBe(
    "40 Can't APPEND to key retention.ms because its type is not LIST.",
  );
  expect(changed(BROKER, { 'num.io.threads': '5' }, APPEND, '1')).toBe(
    '40 Config value append is not allowed for config key: num.io.threads',
  );
  expect(changed(BROKER, { 'no.such.config': '5' }, SUBTRACT, '1')).toBe(
    '40 Unknown config name: no.such.config',
  );
  expect(changed(TOPIC, { 'retention.ms': '5' }, 4, '1')).toBe('42 Unknown operations type 4');
});

test('CFG-005, CFG-024, CFG-025: rejects invalid broker settings', () => {
  const errorOf = (layer: DynamicLayer, name: string, text: string) =>
    checkDynamicConfig(new Map([[name, text]]), layer, file({ 'num.io.threads': '5' }));
  expect(errorOf('own', 'num.partitions', '5')).toBe(
    'Cannot update these configs dynamically: [num.partitions]',
  );
  expect(errorOf('own', 'ssl.keystore.location', 'x')).toBe(
    'These security configs can be dynamically updated only per-listener using the listener prefix: [ssl.keystore.location]',
  );
  expect(errorOf('own', 'num.io.threads', 'x')).toBe(
    'Invalid value x for configuration num.io.threads: Not a number of type INT',
  );
  expect(errorOf('own', 'message.max.bytes', '-5')).toBe(
    'Invalid value -5 for configuration message.max.bytes: Value must be at least 0',
  );
  expect(errorOf('own', 'log.retention.ms', '0')).toBe(
    'requirement failed: log.retention.ms must be unlimited (-1) or, greater than or equal to 1',
  );
  expect(errorOf('cluster', 'listeners', 'PLAINTEXT://:1')).toBe(
    'Cannot update these configs at default cluster level, broker id must be specified: [listeners]',
  );
  for (const count of ['2', '10']) expect(errorOf('own', 'num.io.threads', count)).toBeUndefined();
  for (const count of ['1', '11'])
    expect(errorOf('own', 'num.io.threads', count)).toContain('num.io.threads');
  expect(errorOf('own', 'log.cleaner.min.compaction.lag.ms', '9')).toBeUndefined();
  expect(errorOf('own', 'no.such.config', 'x')).toBeUndefined();
});

test('CFG-025, CFG-029: settings that do not fit together are refused with those that are there', () => {
  const errorOf = (name: string, text: string, texts: Record<string, string> = {}) =>
    checkDynamicConfig(new Map([[name, text]]), 'cluster', file(texts));
  const tooSmall =
    'requirement failed: log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.';
  expect(errorOf('log.cleaner.dedupe.buffer.size', '10')).toBe(tooSmall);
  expect(errorOf('log.cleaner.dedupe.buffer.size', '1048577')).toBeUndefined();
  expect(errorOf('log.cleaner.threads', '2', { 'log.cleaner.dedupe.buffer.size': '2097152' })).toBe(tooSmall);
  expect(errorOf('log.cleaner.threads', '0')).toBe('Log cleaner threads should be at least 1');
  expect(errorOf('log.cleaner.threads', '2')).toBeUndefined();
  expect(errorOf('log.cleaner.threads', '3')).toContain('more than double');
  expect(errorOf('max.connections.per.ip', '0')).toContain('max.connections.per.ip.overrides');
  expect(errorOf('log.local.retention.ms', '-1')).toContain(
    'must not be -1 as log.retention.ms value is set',
  );
  expect(errorOf('log.cleaner.backoff.ms', '1', { 'max.connections': '0' })).toBeUndefined();
  expect(errorOf('log.local.retention.bytes', '2', { 'log.retention.bytes': '1' })).toContain('more than');
});

test('CFG-032: a stored setting that is refused is left out and told, the others count', () => {
  const ignored: string[] = [];
  const config = layered(
    file({ 'log.cleaner.threads': '2' }),
    new Map([['log.cleaner.backoff.ms', '7']]),
    new Map([
      ['log.cleaner.dedupe.buffer.size', '10'],
      ['min.insync.replicas', 'two'],
      ['log.retention.ms', '5'],
    ]),
    ({ layer, name, reason }) => ignored.push(`${layer} ${name}: ${reason}`),
  );
  expect(config.number('log.cleaner.dedupe.buffer.size')).toBe(134_217_728);
  expect([config.number('log.cleaner.backoff.ms'), config.number('log.retention.ms')]).toEqual([7, 5]);
  expect(ignored).toEqual([
    'cluster min.insync.replicas: Invalid value two for configuration min.insync.replicas: Not a number of type INT',
    'cluster log.cleaner.dedupe.buffer.size: log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.',
  ]);
});

test('CFG-017, CFG-018: the most specific setting applies, and synonyms are listed', () => {
  const config = layered(
    file({ 'log.retention.hours': '100' }),
    new Map([['min.insync.replicas', '2']]),
    new Map([
      ['log.retention.ms', '123000'],
      ['min.insync.replicas', '3'],
      ['num.partitions', '9'],
      ['message.max.bytes', 'many'],
    ]),
  );
  const topic = new Map(describeTopic(new Map(), config).map((entry) => [entry.name, entry]));
  expect(topic.get('retention.ms')).toMatchObject({
    value: '123000',
    configSource: 3,
    synonyms: [
      { name: 'log.retention.ms', value: '123000', source: 3 },
      { name: 'log.retention.hours', value: '100', source: 4 },
      { name: 'log.retention.hours', value: '168', source: 5 },
    ],
  });
  expect(topic.get('min.insync.replicas')).toMatchObject({
    value: '2',
    configSource: 2,
    synonyms: [{ source: 2 }, { source: 3 }, { source: 5 }],
  });
  // Neither a fixed setting nor an invalid one of some other writer is taken.
  expect(config.number('num.partitions')).toBe(1);
  expect(topic.get('max.message.bytes')).toMatchObject({ value: '1048588', configSource: 5 });
});

test('AMB-CFG-3: a synonym with a coarser unit applies without being listed', () => {
  const config = file({ 'log.retention.hours': '100' });
  const entry = describeTopic(new Map(), config).find(({ name }) => name === 'retention.ms');
  expect(entry).toMatchObject({ value: '360000000', configSource: 5, synonyms: [] });
});

test('CFG-021, CFG-022: hides secrets and unknown settings, and lists cluster-wide settings', () => {
  const config = layered(
    file(),
    new Map([['plugin.token', 'open sesame']]),
    new Map([['log.preallocate', 'true']]),
  );
  const entries = new Map(describeBroker(config).map((entry) => [entry.name, entry]));
  expect(entries.get('plugin.token')).toMatchObject({
    value: null,
    isSensitive: true,
    readOnly: true,
    configType: 0,
    configSource: 2,
    synonyms: [{ name: 'plugin.token', value: null, source: 2 }],
  });
  expect(entries.get('ssl.key.password')).toMatchObject({ value: null, isSensitive: true, configType: 9 });
  expect(entries.get('principal.builder.class')?.value).toMatch(/^org\.apache\./);
  expect(describeClusterDefault(config)).toMatchObject([
    { name: 'log.preallocate', value: 'true', configSource: 3, synonyms: [{ source: 3 }] },
  ]);
});

test('CFG-016: lists all public configurations, and internal ones if they are set', () => {
  const names = (overrides: ReadonlyMap<string, string>) =>
    describeTopic(overrides, file()).map(({ name }) => name);
  expect(names(new Map())).toHaveLength(33);
  expect(names(new Map([['internal.segment.bytes', '1000000']]))).toHaveLength(34);
  expect(describeBroker(file())).toHaveLength(340);
});

/**
 * Settings of a broker that must fit together.
 *
 *     brokenRule(config)?.sentence;
 *     // 'log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.'
 *
 * Shape   a table of rules over the values in force. A rule names the settings that it looks at, first the
 *         one that is to be given up where stored settings break it.
 * Units   as the names of the configurations say.
 * Errors  a broken rule is a value; its sentence is Kafka's.
 * Source  kafka 4.3.1, 3.9.2: core/src/main/scala/kafka/server/KafkaConfig.scala#validateValues. What it says
 *         of listeners, roles, voters and authentication belongs to mechanisms that this broker does not
 *         have.
 */
import type { BrokerConfig } from './broker-values.ts';
import type { ConfigValue } from './config-value.ts';

export interface CrossRule {
  readonly names: readonly string[];
  readonly isKept: (config: BrokerConfig) => boolean;
  readonly sentence: string;
}

const MEBIBYTE = 1024 * 1024;

/** `a` may not be above `b`. A release that lacks one of them has nothing to compare. */
const atMost = (a: string, b: string, blamed: string, sentence: string): CrossRule => ({
  names: blamed === a ? [a, b] : [b, a],
  isKept: (config) =>
    config.definition(a) === undefined ||
    config.definition(b) === undefined ||
    config.number(a) <= config.number(b),
  sentence,
});

/** OURS: this broker loads no classes, and has only this replica selector. */
export const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';
const SELECTORS: readonly ConfigValue[] = [null, RACK_AWARE_SELECTOR];

const RULES: readonly CrossRule[] = [
  {
    names: ['replica.selector.class'],
    isKept: (config) => SELECTORS.includes(config.value('replica.selector.class')), // CFG-035
    sentence: `replica.selector.class names a class that this broker does not have. It can be ${RACK_AWARE_SELECTOR}, or not set at all`,
  },
  {
    names: ['log.retention.ms', 'log.retention.minutes', 'log.retention.hours'],
    isKept: (config) => retentionTime(config) !== 0,
    sentence: 'log.retention.ms must be unlimited (-1) or, greater than or equal to 1',
  },
  {
    // No thread is no cleaner (AMB-CFG-4).
    names: ['log.cleaner.dedupe.buffer.size', 'log.cleaner.threads'],
    isKept: (config) =>
      Math.trunc(config.number('log.cleaner.dedupe.buffer.size') / config.number('log.cleaner.threads')) >
      MEBIBYTE,
    sentence: 'log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.',
  },
  atMost(
    'replica.fetch.wait.max.ms',
    'replica.socket.timeout.ms',
    'replica.socket.timeout.ms',
    'replica.socket.timeout.ms should always be at least replica.fetch.wait.max.ms to prevent unnecessary socket timeouts',
  ),
  atMost(
    'replica.fetch.wait.max.ms',
    'replica.lag.time.max.ms',
    'replica.lag.time.max.ms',
    'replica.fetch.wait.max.ms should always be less than or equal to replica.lag.time.max.ms to prevent frequent changes in ISR',
  ),
  atMost(
    'metadata.log.segment.min.bytes',
    'metadata.log.segment.bytes',
    'metadata.log.segment.bytes',
    'metadata.log.segment.bytes cannot be below 8388608',
  ),
  {
    names: ['queued.max.request.bytes', 'socket.request.max.bytes'],
    isKept: (config) => {
      const queuedBytes = config.number('queued.max.request.bytes');
      return queuedBytes <= 0 || queuedBytes >= config.number('socket.request.max.bytes');
    },
    sentence: 'queued.max.request.bytes must be larger or equal to socket.request.max.bytes',
  },
  {
    names: ['max.connections.per.ip', 'max.connections.per.ip.overrides'],
    isKept: (config) =>
      config.number('max.connections.per.ip') !== 0 ||
      config.value('max.connections.per.ip.overrides') !== '',
    sentence:
      'max.connections.per.ip can be set to zero only if max.connections.per.ip.overrides property is set.',
  },
  {
    names: ['max.connections.per.ip.overrides'],
    isKept: (config) =>
      `${config.value('max.connections.per.ip.overrides')}`
        .split(',')
        .every((entry) => entry === '' || /^\s*[^\s:].*:\d{1,9}\s*$/.test(entry)),
    sentence: 'max.connections.per.ip.overrides must be a list of address:count',
  },
  {
    names: ['connections.max.idle.ms', 'connection.failed.authentication.delay.ms'],
    isKept: (config) => {
      const idleMs = config.number('connections.max.idle.ms');
      return idleMs < 0 || config.number('connection.failed.authentication.delay.ms') < idleMs;
    },
    sentence:
      'connection.failed.authentication.delay.ms should always be less than connections.max.idle.ms to prevent failed authentication responses from timing out',
  },
];

/** GroupCoordinatorConfig, ShareGroupConfig: what a group asks for lies between two bounds of the broker. */
const GROUP_RULES: readonly CrossRule[] = ['consumer', 'share', 'streams'].flatMap((group) =>
  ['session.timeout.ms', 'heartbeat.interval.ms', 'assignment.interval.ms'].flatMap((what) => {
    const [least, own, most] = [
      `group.${group}.min.${what}`,
      `group.${group}.${what}`,
      `group.${group}.max.${what}`,
    ];
    return [
      atMost(least, most, most, `${most} must be greater than or equal to ${least}`),
      atMost(least, own, own, `${own} must be greater than or equal to ${least}`),
      atMost(own, most, own, `${own} must be less than or equal to ${most}`),
    ];
  }),
);

/** A member is not removed between two heartbeats. */
const HEARTBEAT_RULES: readonly CrossRule[] = ['consumer', 'share'].map((group) => {
  const [interval, timeout] = [`group.${group}.heartbeat.interval.ms`, `group.${group}.session.timeout.ms`];
  return {
    names: [interval, timeout],
    isKept: (config) =>
      config.definition(interval) === undefined || config.number(interval) < config.number(timeout),
    sentence: `${interval} must be less than ${timeout}`,
  };
});

/** The first rule that these values break, or `undefined`. */
export function brokenRule(config: BrokerConfig): CrossRule | undefined {
  // CFG-029, CFG-043
  return [...RULES, ...GROUP_RULES, ...HEARTBEAT_RULES].find((rule) => !rule.isKept(config));
}

/** In the finest unit that is set; only its being 0 matters here. */
function retentionTime(config: BrokerConfig): ConfigValue {
  return (
    config.value('log.retention.ms') ??
    config.value('log.retention.minutes') ??
    config.value('log.retention.hours')
  );
}

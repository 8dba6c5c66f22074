/**
 * The differences between the results of a client that do not harm its application. Every other one does.
 *
 * Shape   a broker may leave out a detail, or say that it does not know it. It may never give a wrong one.
 */

export interface Difference {
  readonly path: string;
  /** As JSON, or `undefined` if the result has no such value. */
  readonly onReference: string | undefined;
  readonly found: string | undefined;
}

/** Every property that a rule has must fit. A missing value is the text `missing`. */
interface Rule {
  readonly why: string;
  readonly path: RegExp;
  readonly onReference?: RegExp;
  readonly found?: RegExp;
  readonly broker?: 'oldest';
}

const unknown = /^(missing|null|""|"?-1"?|-2147483648|"unknown")$/i;

const rules: readonly Rule[] = [
  {
    why: 'Each broker counts its epochs in its own way.',
    path: /\.(leader|coordinator|(target)?assignment)_?epoch$/i,
  },
  {
    why: 'These texts are for people, and spec/free-fields.ts leaves them free.',
    path: /\.(err(or)?_?message|(config)?documentation)$|\.members\.\w+\.(client_?)?host$/i,
  },
  {
    why: 'The application has not asked for it.',
    path: /(synonyms|authorized_?operations)(\.|$)/i,
    onReference: /^(missing|null|-2147483648)$/,
  },
  {
    why: 'The broker does not know this detail, and the application sees that.',
    path: /\.controller|log_?start_?offset|start_?time(stamp|_?ms)|totalBytes|(client|instance|rack)_?id|assignor(name)?$|memberType|upgraded|(^topic|authorized_?)operations|(config_?|\.)type$/i,
    found: unknown,
  },
  { why: 'The type 0 of a configuration is unknown.', path: /^describeConfigs\..*type$/i, found: /^0$/ },
  { why: 'The broker has no remote tier.', path: /\.remote\./, found: /^missing$/ },
  { why: 'The broker asks a producer or consumer to wait.', path: /^produce\.throttle/i },
  {
    why: 'The library reports that the broker lacks the API or version of a call that no feature names.',
    path: /^(describe(ConsumerGroups|TopicPartitions|Transactions|Producers|LogDirs)|(list|hanging)Transactions|maxTimestamp|createdTopic|consume(WithConsumerProtocol|AsStaticMember)|poolingSink)\.failure$/,
    found: /unsupported|too old|incompatible/i,
    broker: 'oldest',
  },
  {
    why: 'Without the consumer protocol the group `members` does not exist.',
    path: /^(describeConsumerGroups|listGroups.*)\.members(\.|$)/i,
    broker: 'oldest',
  },
  {
    why: 'Old versions lack this field.',
    path: /^create(Topics|Partitions)\.|^listGroups\..*(state|type)$|\.(elr|lastKnownElr|offline_?replicas|is_fenced|throttle_time_ms)$/i,
    found: unknown,
    broker: 'oldest',
  },
  { why: 'Sarama returns the version of the response.', path: /\.Version$/, broker: 'oldest' },
];

export const isPermitted = (
  { path, onReference = 'missing', found = 'missing' }: Difference,
  broker: string,
): boolean =>
  rules.some(
    (rule) =>
      rule.path.test(path) &&
      (rule.onReference?.test(onReference) ?? true) &&
      (rule.found?.test(found) ?? true) &&
      (rule.broker ?? broker) === broker,
  );

/**
 * The settings of logs that simulated administrators change, with values that delete and refuse no record.
 */
import type { LogConfig } from '../core/config/topic-config.ts';

export interface LogSetting {
  readonly ofTopic: string;
  readonly ofBroker: string;
  readonly field: keyof LogConfig;
  /** Kafka's default. */
  readonly fallback: number;
  /** Values from `least` to below twice as much are drawn. */
  readonly least: number;
}

const WEEK_MS = 604_800_000;

/** Its range is so wide that a value tells which topic it was drawn for. */
export const RETENTION: LogSetting = {
  ofTopic: 'retention.ms',
  ofBroker: 'log.retention.ms',
  field: 'retentionMs',
  fallback: WEEK_MS,
  least: 1_000_000_000,
};

export const logSettings: readonly LogSetting[] = [
  RETENTION,
  { ofTopic: 'segment.ms', ofBroker: 'log.roll.ms', field: 'segmentMs', fallback: WEEK_MS, least: 3_000 },
  {
    ofTopic: 'max.message.bytes',
    ofBroker: 'message.max.bytes',
    field: 'maxMessageBytes',
    fallback: 1_048_588,
    least: 500_000,
  },
  {
    ofTopic: 'index.interval.bytes',
    ofBroker: 'log.index.interval.bytes',
    field: 'indexIntervalBytes',
    fallback: 4_096,
    least: 200,
  },
];

/** Checked like the others. Its changes are the work of `MinIsrOperator`. */
export const MIN_ISR: LogSetting = {
  ofTopic: 'min.insync.replicas',
  ofBroker: 'min.insync.replicas',
  field: 'minInsyncReplicas',
  fallback: 1,
  least: 1,
};

/** Texts that Kafka reads as this number. */
export const spellingsOf = (value: number): readonly string[] => [
  `${value}`,
  ` ${value} `,
  `+${value}`,
  `0${value}`,
];

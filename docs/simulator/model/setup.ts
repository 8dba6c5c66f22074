/**
 * A cluster in the page: its nodes, and its one topic.
 *
 * Units   those of Kafka's settings.
 */

type Settings = Readonly<Record<string, string>>;

export interface Setup {
  readonly mode: 'kraft' | 'zk';
  readonly brokers: number;
  /** In KRaft mode; by default 1. */
  readonly controllers?: number;
  /** Brokers that are not started at the beginning. */
  readonly absent?: readonly number[];
  readonly replicas: readonly number[];
  /** By default 1. */
  readonly partitions?: number;
  readonly brokerSettings?: Settings;
  readonly topicSettings?: Settings;
  /** What the page shows in detail. Some need a probe inside the broker. */
  readonly focus?: 'requests' | 'index' | 'cleaner' | 'epochs' | 'group' | 'transaction';
}

export const TOPIC = 'orders';

/** Each message takes this long, so that the reader sees it on its way. */
export const LATENCY_MS = 40;

/** The session timeout of a consumer. */
export const SESSION_MS = 3_000;

/** Sessions and lags end after seconds, so that the reader does not wait. */
const shortTimeouts: Settings = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '750',
  'zookeeper.session.timeout.ms': '3000',
  'zookeeper.connection.timeout.ms': '20000',
  'replica.lag.time.max.ms': '4000',
  'replica.fetch.backoff.ms': '250',
};

export const settingsOf = ({ brokerSettings }: Setup): Settings => ({ ...shortTimeouts, ...brokerSettings });

/**
 * The accepted differences between the requests that nodes of Apache Kafka and of the reference send each
 * other, each with its reason. A test fails for any other difference, and for one of these that no longer
 * occurs.
 */
export interface KnownDifference {
  /** The product that has the event, while the other one has none in its place. */
  readonly only: 'Apache Kafka' | 'reference';
  readonly what: RegExp;
  /** Matches the link, such as `broker 3 → broker 1`. By default it may be any. */
  readonly link?: RegExp;
  /** Matches the text of the step. By default it may be any. */
  readonly step?: RegExp;
  readonly why: string;
}

const settingsAreWritten = /^a client (creates a topic|changes)|^another topic is created/;
const inOneMulti =
  'The reference writes a configuration in one multi with its topic or its notification, so that a crash cannot separate them.';

export const knownDifferences: readonly KnownDifference[] = [
  {
    only: 'Apache Kafka',
    what: /^BrokerRegistration ⇒ DUPLICATE_BROKER_REGISTRATION$/,
    why: 'Release 4.3.1 keeps the id of a broker after a clean shutdown until its session expires. The reference releases it immediately.',
  },
  {
    only: 'Apache Kafka',
    what: /^(LeaderAndIsr|UpdateMetadata|StopReplica)/,
    link: /^broker 3 → broker [12]$/,
    step: /^broker [12] (is asked to stop|stops)/,
    why: 'Apache Kafka still answers the controller while it closes its logs. The reference exits when its partitions have moved.',
  },
  {
    only: 'Apache Kafka',
    what: /^AlterPartition, .* ⇒ NOT_CONTROLLER$/,
    why: 'After a failover Apache Kafka 3.9.2 first sends it to a broker that is not the controller. The reference learns the controller from UpdateMetadata.',
  },
  {
    only: 'Apache Kafka',
    what: /^(creates|sets) \/(config\/[^;]+|brokers\/topics\/[^/;]+)$/,
    step: settingsAreWritten,
    why: inOneMulti,
  },
  {
    only: 'reference',
    what: /^(creates|sets) \/config\/[^;]+; creates \/(config\/changes|brokers\/topics)\/[^;]+$/,
    step: settingsAreWritten,
    why: inOneMulti,
  },
  {
    only: 'Apache Kafka',
    what: /^\/feature was created$/,
    why: 'Reference brokers do not watch /feature: in ZooKeeper mode they have no features that could change.',
  },
  {
    only: 'Apache Kafka',
    what: /^UpdateMetadata/,
    step: /^the controller is asked to stop/,
    why: 'The reference exits when other brokers lead its partitions. The next controller sends the same metadata.',
  },
  {
    only: 'Apache Kafka',
    what: /^\/controller was deleted$/,
    link: /^ZooKeeper → broker 3$/,
    step: /^the controller is asked to stop/,
    why: 'ZooKeeper removes the nodes of a session in any order.',
  },
  {
    only: 'reference',
    what: /^\/controller was deleted$/,
    link: /^ZooKeeper → broker 3$/,
    step: /^the controller is asked to stop/,
    why: 'ZooKeeper removes the nodes of a session in any order.',
  },
  {
    only: 'reference',
    what: /^\/(brokers\/ids|controller)/,
    link: /^ZooKeeper → broker 3$/,
    step: /^the process of the controller is paused/,
    why: 'Apache ZooKeeper closes the connection of a silent client before it removes the nodes of its session. The server of the reference does so afterwards.',
  },
];

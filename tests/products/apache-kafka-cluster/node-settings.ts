/** The configuration of one node of Apache Kafka, from the KTCK_… variables. */
import { dirname } from 'node:path';
import { replicatedInternalTopics } from '../../../adapters/apache-kafka/apache-kafka-adapter.ts';
import { trimmed } from '../../../adapters/apache-kafka/broker.ts';
import { type Config, sessionSettings } from '../../../adapters/apache-kafka/cluster.ts';
import { storagePlugInSettings } from '../../../adapters/apache-kafka/storage-plug-in.ts';
import { asksForTier, metadataTopicSettings } from '../../../adapters/common/remote-tier.ts';

const env = process.env as Readonly<Record<string, string>>;
const config: Config = JSON.parse(env.KTCK_CONFIG!);
const brokers = env.KTCK_BROKERS_CLIENT!.split(',').length;
const migrates = config['zookeeper.metadata.migration.enable'] === 'true';
/** In a migration the configuration says when a broker changes its mode. */
const isZkBroker = 'KTCK_ZOOKEEPER' in env && env.KTCK_ROLES === 'broker' && !('process.roles' in config);

/** For a subject file that takes no configuration from the cases. */
const shortWaits = {
  'broker.session.timeout.ms': '4000',
  'replica.lag.time.max.ms': '5000',
  'log.initial.task.delay.ms': '500',
  'log.retention.check.interval.ms': '500',
  'log.cleaner.backoff.ms': '500',
  // Less work for idle nodes.
  'metadata.max.idle.interval.ms': '5000',
};

function listeners(): Config {
  const client = `PLAINTEXT://${env.KTCK_LISTEN}`;
  if (env.KTCK_ROLES === 'controller')
    return {
      listeners: `CONTROLLER://${env.KTCK_LISTEN}`,
      'advertised.listeners': `CONTROLLER://127.0.0.1:${env.KTCK_ADVERTISED_PORT_CLIENT}`,
      'inter.broker.listener.name': brokers === 1 && migrates ? 'PLAINTEXT' : 'BROKERS',
    };
  // With `partition`, the other nodes must reach both listeners through their proxies.
  if (env.KTCK_ROLES !== 'broker' && 'KTCK_PORT_REPLICATION' in env)
    return {
      listeners: `${client},BROKERS://127.0.0.1:${env.KTCK_PORT_REPLICATION},CONTROLLER://127.0.0.1:${env.KTCK_PORT_PEER}`,
      'advertised.listeners': `${client},BROKERS://127.0.0.1:${env.KTCK_ADVERTISED_PORT_REPLICATION},CONTROLLER://127.0.0.1:${env.KTCK_ADVERTISED_PORT_PEER}`,
      'inter.broker.listener.name': 'BROKERS',
    };
  if (env.KTCK_ROLES !== 'broker')
    return {
      listeners: `${client},CONTROLLER://127.0.0.1:${env.KTCK_PORT_PEER}`,
      'advertised.listeners': client,
    };
  if (brokers === 1 && 'KTCK_ZOOKEEPER' in env) return { listeners: client, 'advertised.listeners': client };
  return {
    listeners: `${client},BROKERS://127.0.0.1:${env.KTCK_PORT_PEER}`,
    'advertised.listeners': `${client},BROKERS://127.0.0.1:${env.KTCK_ADVERTISED_PORT_PEER}`,
    'inter.broker.listener.name': 'BROKERS',
  };
}

function identity(): Config {
  const isCombined = env.KTCK_ROLES === 'broker,controller';
  const quorum = {
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': isCombined ? env.KTCK_CONTROLLERS_PEER! : env.KTCK_CONTROLLERS_CLIENT!,
  };
  const zookeeper = { 'zookeeper.connect': env.KTCK_ZOOKEEPER! };
  if (isZkBroker) return { 'broker.id': env.KTCK_NODE_ID!, ...zookeeper, ...(migrates && quorum) };
  return {
    'process.roles': env.KTCK_ROLES!,
    'node.id': env.KTCK_NODE_ID!,
    ...quorum,
    ...(migrates && zookeeper),
  };
}

const remoteTier = async (): Promise<Config> => ({
  ...(await storagePlugInSettings(env.RELEASE!, console.error)),
  ...metadataTopicSettings(config, brokers),
  'rsm.config.dir': dirname(env.KTCK_REMOTE_DIR!),
});

export const nodeSettings = async (): Promise<Config> => ({
  ...trimmed,
  ...sessionSettings,
  ...(isZkBroker && brokers > 1 && { 'zookeeper.session.timeout.ms': '6000' }),
  ...(brokers >= 3 && replicatedInternalTopics),
  ...('SHORT_WAITS' in env && shortWaits),
  ...(asksForTier(config) && (await remoteTier())),
  'log.dirs': env.KTCK_DATA_DIR!,
  ...config,
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT,CONTROLLER:PLAINTEXT',
  ...listeners(),
  ...identity(),
});

/** Goal: no setting of Kafka is ignored in silence, and none that protects a cluster is accepted. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { newestRelease } from '../../../spec/protocol/releases.ts';
import { parseBrokerConfig } from './broker-config.ts';
import { brokerConfigNames, topicDefinitions } from './definitions.ts';
import { isWithoutEffect } from './unserved-settings.ts';

test.each([
  ['authorizer.class.name', 'com.example.LdapAuthorizer'],
  ['create.topic.policy.class.name', 'example.Policy'],
  ['zookeeper.set.acl', 'TRUE'],
])('refuses %s=%s', (name, value) => {
  expect(parseBrokerConfig({ [name]: value }, '3.9.2')).toMatchObject({
    message: expect.stringContaining(`${name}`),
  });
});

test('accepts the values that protect nothing, and warns once of all settings without effect', () => {
  const warnings: string[] = [];
  const settings = {
    'authorizer.class.name': ' ',
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL',
    'num.network.threads': '3',
    'num.io.threads': '8',
    'remote.log.storage.system.enable': 'true',
    'rsm.config.dir': 'remote',
    'rlmm.config.remote.log.metadata.topic.num.partitions': '3',
    'rlmm.config.remote.log.metadata.producer.linger.ms': '5',
  };
  expect(parseBrokerConfig(settings, newestRelease, (warning) => warnings.push(warning))).not.toHaveProperty(
    'error',
  );
  expect(warnings).toEqual([
    'Settings without effect in the reference: num.network.threads, rlmm.config.remote.log.metadata.producer.linger.ms',
  ]);
});

/** Their names are put together in the code; the last one is read by the command. */
const COMPOSED =
  /(replication|copy|fetch)\.quota\.window\.|^group\.consumer\.(min|max|assignment|heartbeat|session)\.|^zookeeper\.metadata\.migration\.enable$/;

function namesIn(pattern) {
  const root = join(import.meta.dirname, '../..');
  const code = globSync(pattern, { cwd: root })
    .filter((path) => !/\.test\.ts$|generated|^(testing|simulation|hosts\/sim)\//.test(path))
    .map((path) => readFileSync(join(root, path), 'utf8'));
  return new Set(code.flatMap((text) => text.match(/(?<=')[a-z][\w.]+(?=')/g) ?? []));
}

test('no setting that a mechanism reads is said to have no effect', () => {
  const named = namesIn('{cluster,coordinators,network,partitions,storage,zookeeper}/**/*.ts');
  expect(
    [...brokerConfigNames(newestRelease)].filter((name) => named.has(name) && isWithoutEffect(name)),
  ).toEqual([]);
});

test('every setting of a broker is read by the code, or is known to have no effect', () => {
  const named = namesIn('**/*.ts');

  for (const release of [newestRelease, '3.9.2'] as const) {
    for (const { name, server } of topicDefinitions(release).values())
      if (server && named.has(name)) named.add(server);
    const silent = [...brokerConfigNames(release)].filter(
      (name) => !named.has(name) && !COMPOSED.test(name) && !isWithoutEffect(name),
    );
    expect(silent).toEqual([]);
  }
});

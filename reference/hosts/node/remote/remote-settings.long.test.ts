/**
 * Goal:   the option `remote`, the settings and the environment name one tier; a mistake is named at the
 *         start, and no secret is shown.
 * Method: the pure functions, and `startCluster` with imitations of the servers.
 */
import { resolve } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { imitateS3, imitateWebHdfs } from '../../../testing/object-servers.ts';
import { WireClient } from '../../../testing/wire-client.ts';
import { startCluster } from '../launch/start-cluster.ts';
import { remoteLocation } from './remote-location.ts';
import { storeSettings, withoutCredentials, withRemote } from './remote-settings.ts';

const keys = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' };
const local = { ...keys, AWS_ENDPOINT_URL: 'http://127.0.0.1:9000/', AWS_REGION: 'made-up-1' };
const locate = (remote: string, environment: Record<string, string>, texts = {}) =>
  remoteLocation(storeSettings(withRemote(texts, remote)), environment);

test('the option replaces the tier of the settings, and fits the metadata topic to a small cluster', () => {
  expect(withRemote({ 'rsm.config.url': 's3://bucket' }, 'here', 2)).toEqual({
    'remote.log.storage.system.enable': 'true',
    'rsm.config.dir': resolve('here'),
    'rlmm.config.remote.log.metadata.topic.replication.factor': '2',
    'rlmm.config.remote.log.metadata.topic.min.isr': '1',
  });
  const prefixed = { 'remote.log.storage.manager.impl.prefix': 'tier.' };
  expect(withRemote(prefixed, 's3://bucket', 3)).toMatchObject({ 'tier.url': 's3://bucket' });
});

test.each([
  ['s3://bucket', local, 'http://127.0.0.1:9000/bucket'],
  [
    's3://bucket/a//b/',
    { ...local, AWS_ENDPOINT_URL_S3: 'http://127.0.0.1:1' },
    'http://127.0.0.1:1/bucket/a/b',
  ],
  ['s3://bucket/a', { ...keys, AWS_REGION: 'eu-west-1' }, 'https://bucket.s3.eu-west-1.amazonaws.com/a'],
  [
    's3://with.dot',
    { ...keys, AWS_DEFAULT_REGION: 'eu-west-1' },
    'https://s3.eu-west-1.amazonaws.com/with.dot',
  ],
  ['webhdfs://127.0.0.1/a/', {}, 'http://127.0.0.1:9870/webhdfs/v1/a'],
])('%s has its objects below the right URL', (remote, environment, base) => {
  expect(locate(remote, environment)).toMatchObject({ base });
});

test.each([
  ['hdfs://127.0.0.1/a', local, /must be a directory, s3:/],
  ['s3:/bucket', local, /must be a directory, s3:/],
  ['', local, /must be a directory, s3:/],
  ['s3://id:hidden@bucket', local, /no user, password or query/],
  ['s3://127.0.0.1:9000/bucket', local, /bucket name/],
  ['s3://bucket/a b', local, /letters, digits/],
  ['s3://bucket', keys, /needs a region or an endpoint/],
  ['s3://bucket', { ...local, AWS_SECRET_ACCESS_KEY: '' }, /needs credentials/],
  ['s3://bucket', { ...local, AWS_SESSION_TOKEN: 'hidden\n1' }, /printable/],
  ['s3://bucket', { ...local, AWS_ENDPOINT_URL: 'http://id:hidden@127.0.0.1' }, /no user, password/],
])('%j is refused without its secret', (remote, environment, sentence) => {
  expect(() => locate(remote, environment)).toThrow(sentence);
  expect(() => locate(remote, environment)).not.toThrow('hidden');
});

test('the credentials of the settings count without a token of the environment, and are kept from the broker', () => {
  const texts = { 'rsm.config.s3.access.key.id': 'a', 'rsm.config.s3.secret.access.key': 'b', other: 'c' };
  const environment = { ...local, AWS_SESSION_TOKEN: 'of the other key' };
  expect(withoutCredentials(texts)).toEqual({ other: 'c' });
  expect(locate('s3://bucket', environment, texts)).toHaveProperty('credentials', {
    accessKeyId: 'a',
    secretAccessKey: 'b',
  });
});

test.each([
  [
    imitateS3,
    { 'rsm.config.s3.access.key.id': 'hidden' },
    /credentials are wrong: the access key id is unknown/,
  ],
  [imitateS3, { 'rsm.config.url': 's3://other' }, /s3:\/\/other at http.*the bucket does not exist/],
  [imitateWebHdfs, { 'rsm.config.hdfs.user': 'ann' }, /Permission denied: user=ann/],
])('the start names what the server refuses (%#)', async (imitate, wrong, sentence) => {
  const server = await imitate();
  onTestFinished(() => server.close());
  const config = { 'remote.log.storage.system.enable': true, ...server.settings, ...wrong };
  const refusal = await startCluster({ config }).catch((error: unknown) => error);
  expect(refusal).toMatchObject({ kind: 'config', message: expect.stringMatching(sentence) });
  expect(String(refusal)).not.toContain('hidden');
});

test('a remote directory that cannot be made stops the start', async () => {
  await expect(startCluster({ remote: import.meta.filename })).rejects.toMatchObject({
    kind: 'unavailable',
    message: expect.stringContaining('it is not a directory'),
  });
});

test('DescribeConfigs shows no credentials, and the trial at the start leaves no object', async () => {
  const server = await imitateS3();
  onTestFinished(() => server.close());
  const cluster = await startCluster({ remote: 's3://bucket', config: server.settings });
  onTestFinished(() => cluster.stop());
  const client = await WireClient.connect(cluster.nodes[0]!.port);
  const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: null }];
  const { results } = await client.call('DescribeConfigs', 4, { resources, includeSynonyms: true });
  client.close();
  expect(JSON.stringify(results)).toContain('remote.log.storage.system.enable');
  expect(JSON.stringify(results)).not.toMatch(/made-up-(id|secret)/);
  expect(server.objects.size).toBe(0);
});

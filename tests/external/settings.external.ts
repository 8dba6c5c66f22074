/**
 * Every dynamic broker setting and every topic setting at its boundary values: the reference accepts and
 * refuses what Apache Kafka does, with the same error codes.
 *
 *     node tests/external/settings.external.ts
 *
 * Shape   Nothing is changed: every request asks for validation only.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Partner } from '../../cli/exchange/partner.ts';
import { exitCodes } from '../../cli/exit.ts';
import type { KafkaClient } from '../../conformance/driver/client/kafka-client.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { configDefinitions } from '../../spec/protocol/configs.ts';
import { newestRelease, type ReleaseName } from '../../spec/protocol/releases.ts';
import { boundaryValues, type Setting } from '../bad-input/boundary-values.ts';
import { say } from '../support/external-session.ts';

const [TOPIC, BROKER] = [2, 4];
const topic = 'settings';

/** Settings, as name=value, that the reference decides otherwise, and why. */
const ours: readonly (readonly [setting: RegExp, reason: string])[] = [
  [/=NaN$/, 'Kafka accepts it, and no comparison with it is ever true'],
  [
    /^(ssl|sasl|principal|listener|cordoned)\b/,
    'the reference has no security, one listener and no cordoned directories',
  ],
  [/^metric\.reporters=/, 'the reference loads no classes'],
  [/^log\.flush\.interval\.ms=/, 'Kafka accepts a negative time and then fails to apply it'],
  [/^remote\.storage\.enable=/, 'not compared: it depends on the other settings of tiered storage'],
];

async function codeOf(
  client: KafkaClient,
  type: number,
  name: string,
  { name: key, value }: Setting,
): Promise<unknown> {
  const configs = [{ name: key, value, configOperation: 0 }];
  const resources = [{ resourceType: type, resourceName: name, configs }];
  const answer = await client.request('IncrementalAlterConfigs', 1, { resources, validateOnly: true });
  return (answer.responses as readonly { errorCode: number }[])[0]?.errorCode;
}

/** What the file of the broker says: the reference gets the same one. */
async function fileOf(client: KafkaClient, names: readonly string[]): Promise<Record<string, string>> {
  const resources = [{ resourceType: BROKER, resourceName: '1', configurationKeys: [...names] }];
  const answer = await client.request('DescribeConfigs', 1, { resources, includeSynonyms: false });
  const [result] = answer.results as readonly {
    configs: readonly { name: string; value: string | null; configSource: number }[];
  }[];
  const set = (result?.configs ?? []).filter(
    ({ value, configSource }) => configSource === 4 && value !== null,
  );
  return Object.fromEntries(set.map(({ name, value }) => [name, value!]));
}

async function compare(release: ReleaseName, workDirectory: string): Promise<string[]> {
  const broker = configDefinitions(release).scopes.broker!;
  const changing = boundaryValues(release, 'broker').filter(
    ({ name }) => broker.get(name)?.dynamic !== undefined,
  );
  const settings = [
    ...changing.map((setting) => [BROKER, '1', setting] as const),
    ...boundaryValues(release, 'topic').map((setting) => [TOPIC, topic, setting] as const),
  ].filter(([, , { name, value }]) => !ours.some(([pattern]) => pattern.test(`${name}=${value}`)));
  const kafka = await Partner.open(`apache-kafka@${release}`, { workDirectory, progress: say });
  let reference: Partner | undefined;
  try {
    const config = await fileOf(kafka.client, [...new Set(changing.map(({ name }) => name))]);
    reference = await Partner.open('builtin:reference', { workDirectory, progress: say, release, config });
    for (const { client } of [kafka, reference]) await client.createTopic(topic);
    const differences: string[] = [];
    for (const [type, name, setting] of settings) {
      const [theirs, own] = [
        await codeOf(kafka.client, type, name, setting),
        await codeOf(reference.client, type, name, setting),
      ];
      if (theirs !== own)
        differences.push(`${release} ${setting.name}="${setting.value}": Kafka ${theirs}, reference ${own}`);
    }
    say(`${release}: ${settings.length} values compared, ${differences.length} differ`);
    return differences;
  } finally {
    await reference?.close();
    await kafka.close();
  }
}

const folder = mkdtempSync(join(tmpdir(), 'ktck-settings-'));
try {
  const differences = [...(await compare(newestRelease, folder)), ...(await compare('3.9.2', folder))];
  for (const line of differences) say(line);
  say(`${differences.length} settings are decided otherwise than by Apache Kafka`);
  process.exitCode = differences.length === 0 ? 0 : 1;
} catch (error) {
  if (!(error instanceof SubjectUnavailable)) throw error;
  say(error.message);
  process.exitCode = exitCodes.unavailable;
} finally {
  rmSync(folder, { recursive: true, force: true });
}

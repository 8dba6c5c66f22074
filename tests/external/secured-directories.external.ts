/**
 * The reference and Apache Kafka 4.3.1 each start on a directory of the other, and enforce its ACLs, SCRAM
 * credentials, delegation token and quotas. Those that were deleted have no effect.
 *
 * Shape   Most of them are in a snapshot of the metadata, and the deletions in the log behind it.
 */
import type { Partner } from '../../cli/exchange/partner.ts';
import { manySnapshots, replace, SNAPSHOT } from '../../cli/exchange/whole-directories.ts';
import type { Requester } from '../../conformance/driver/client/client.ts';
import { saltedPassword, scramCodes } from '../../conformance/driver/sasl/scram.ts';
import { MemoryDisk } from '../../conformance/testkit/corruption/memory-disk.ts';
import { untilServed } from '../../conformance/testkit/records/list-offsets.ts';
import {
  burstBytes,
  firstPartition,
  isThrottled,
  quotaBytesPerSecond,
  Traffic,
} from '../../conformance/testkit/security/quota-traffic.ts';
import { clientEntity, quotaEntry } from '../../conformance/testkit/security/quotas.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { conclude } from '../support/external-session.ts';
import { hasError } from '../support/has-error.ts';
import { type Login, loggedIn, withSecuredPartner } from '../support/secured-partner.ts';

const [allowed, denied, revoked] = ['team.orders', 'team.salaries', 'revoked'];
const ann: Login = { name: 'SCRAM-SHA-256', user: 'ann', password: 'of ann' };
const bob: Login = { name: 'SCRAM-SHA-512', user: 'bob', password: 'of bob' };
const deleted: Login = { name: 'SCRAM-SHA-256', user: 'deleted', password: 'of nobody' };
const [topicType, literal, prefixed, write, deny, allow] = [2, 3, 4, 4, 2, 3];
const topicAuthorizationFailed = 29;

const acl = (resourceName: string, resourcePatternType: number, permissionType: number): Tree => ({
  resourceType: topicType,
  resourceName,
  resourcePatternType,
  principal: 'User:ann',
  host: '*',
  operation: write,
  permissionType,
});

function credential({ name, user, password }: Login): Tree {
  const [salt, iterations] = [new TextEncoder().encode(`salt of ${user}`), 4_096];
  return {
    name: user,
    mechanism: scramCodes[name],
    iterations,
    salt,
    saltedPassword: saltedPassword(name, password, salt, iterations),
  };
}

async function succeeded(over: Requester, api: string, version: number, body: Tree): Promise<Tree> {
  const response = await over.request(api, version, body);
  if (hasError(response)) throw new Error(`${api} has failed while the directory was written`);
  return response;
}

interface Written {
  readonly files: MemoryDisk;
  readonly token: Login;
}

async function writeDirectory(partner: Partner): Promise<Written> {
  const { client } = partner;
  const quota = { producer_byte_rate: quotaBytesPerSecond };
  const creations = [acl('team.', prefixed, allow), acl(denied, literal, deny), acl(revoked, literal, allow)];
  await succeeded(client, 'CreateAcls', 3, { creations });
  await succeeded(client, 'AlterUserScramCredentials', 0, {
    deletions: [],
    upsertions: [ann, bob, deleted].map(credential),
  });
  const entries = [{ user: 'ann', ...clientEntity('limited') }, clientEntity('freed')].map((entity) =>
    quotaEntry(entity, quota),
  );
  await succeeded(client, 'AlterClientQuotas', 1, { entries, validateOnly: false });
  const asAnn = await client.eventually(() => loggedIn(partner, ann), Boolean);
  const { tokenId, hmac } = await succeeded(asAnn!, 'CreateDelegationToken', 2, {
    renewers: [],
    maxLifetimeMs: -1n,
  });
  await untilSnapshot(partner);

  const filter = { resourceTypeFilter: topicType, resourceNameFilter: revoked, patternTypeFilter: literal };
  const filters = [
    { ...filter, principalFilter: null, hostFilter: null, operation: write, permissionType: allow },
  ];
  await succeeded(client, 'DeleteAcls', 3, { filters });
  const deletions = [{ name: deleted.user, mechanism: scramCodes[deleted.name] }];
  await succeeded(client, 'AlterUserScramCredentials', 0, { deletions, upsertions: [] });
  await succeeded(client, 'AlterClientQuotas', 1, {
    entries: [quotaEntry(clientEntity('freed'), { producer_byte_rate: null })],
    validateOnly: false,
  });
  await partner.down('clean');
  const password = Buffer.from(hmac as Uint8Array).toString('base64');
  const token = { name: ann.name, user: String(tokenId), password, extensions: { tokenauth: 'true' } };
  return { files: await MemoryDisk.of(partner.disk), token };
}

/** Creates the topics, with enough metadata for another snapshot. */
async function untilSnapshot({ client, disk }: Partner): Promise<void> {
  const folder = '__cluster_metadata-0';
  const newest = async (): Promise<string | undefined> =>
    (await disk.list(folder))
      .map(({ name }) => `${folder}/${name}`)
      .filter((path) => SNAPSHOT.test(path))
      .sort()
      .at(-1);
  const before = await newest();
  const configs = {
    'leader.replication.throttled.replicas': Array.from({ length: 200 }, (_, at) => `${at}:9`).join(),
  };
  for (const topic of [allowed, denied, revoked]) await client.createTopic(topic, { configs });
  if ((await client.eventually(newest, (path) => path !== before)) === before)
    throw new Error('no snapshot of the metadata was written');
}

/** What a large Produce of this login gets. */
async function outcomeOf(partner: Partner, login: Login, topic: string, clientId: string): Promise<string> {
  const connection = await loggedIn(partner, login);
  if (connection === undefined) return 'no login';
  const response = await (await Traffic.to(partner.client, topic)).produce(clientId, burstBytes, connection);
  const errorCode = firstPartition(response)?.errorCode;
  if (errorCode === topicAuthorizationFailed) return 'refused';
  if (errorCode !== 0) return `error ${errorCode}`;
  return isThrottled(response) ? 'throttled' : 'stored';
}

async function findingsOf(partner: Partner, { files, token }: Written): Promise<string[]> {
  await partner.down('kill');
  await replace(partner.disk, files);
  await partner.up();
  await untilServed(partner.client, allowed);
  const checks: readonly (readonly [what: string, Login, topic: string, clientId: string, wanted: string])[] =
    [
      ['a prefixed Allow', ann, allowed, 'any', 'stored'],
      ['a Deny', ann, denied, 'any', 'refused'],
      ['a deleted ACL', ann, revoked, 'any', 'refused'],
      ['a user without ACLs', bob, allowed, 'any', 'refused'],
      ['a wrong password', { ...ann, password: 'wrong' }, allowed, 'any', 'no login'],
      ['a deleted credential', deleted, allowed, 'any', 'no login'],
      ['a delegation token', token, allowed, 'any', 'stored'],
      ['a quota', ann, allowed, 'limited', 'throttled'],
      ['a deleted quota', ann, allowed, 'freed', 'stored'],
    ];
  const findings: string[] = [];
  for (const [what, login, topic, clientId, wanted] of checks) {
    const found = await outcomeOf(partner, login, topic, clientId);
    if (found !== wanted) findings.push(`${partner.name}, ${what}: ${found} instead of ${wanted}`);
  }
  return findings;
}

await conclude(() =>
  withSecuredPartner('reference-process', manySnapshots, (reference) =>
    withSecuredPartner(`apache-kafka@${newestRelease}`, manySnapshots, async (apache) => {
      const [ofReference, ofApache] = [await writeDirectory(reference), await writeDirectory(apache)];
      const findings = [
        ...(await findingsOf(reference, ofApache)),
        ...(await findingsOf(apache, ofReference)),
      ];
      if (findings.length > 0) throw new Error(findings.join('\n'));
      return 'each product enforces the ACLs, credentials, token and quotas in the directory of the other';
    }),
  ),
);

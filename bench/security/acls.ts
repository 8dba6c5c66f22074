/**
 * Broker CPU for a small Produce of a user that has logged in, and the ACLs among which its permission is
 * found.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { mechanismOf } from '../../adapters/common/secured-cluster.ts';
import { asList } from '../../conformance/driver/client/destinations.ts';
import { framed } from '../../conformance/driver/subject/session.ts';
import { joinBytes } from '../../conformance/wire/bytes.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import { encodeRequest } from '../../conformance/wire/request.ts';
import type { Tree } from '../../conformance/wire/tree.ts';
import type { BenchBroker } from '../lib/brokers.ts';
import { type Clients, raw } from '../lib/clients.ts';
import { produceFrame } from '../lib/frames.ts';
import { cpuSeconds } from '../lib/process-cost.ts';
import { benchUser } from './logins.ts';

export const aclTopic = 'team-5000.orders';
const [topicType, literal, prefixed, write, allow, any] = [2, 3, 4, 4, 3, 1];
const aclsPerRequest = 1_000;
const connections = 10;

const mayWrite = (user: string, resourceName: string, resourcePatternType: number): Tree => ({
  resourceType: topicType,
  resourceName,
  resourcePatternType,
  principal: `User:${user}`,
  host: '*',
  operation: write,
  permissionType: allow,
});

/** Half are literal and half prefixed, each for a team of its own. The last one is that of the producer. */
export async function addAcls(broker: BenchBroker, count: number): Promise<void> {
  const others = Array.from({ length: count - 1 }, (_, at) =>
    at % 2 === 0
      ? mayWrite(`team-${at}`, `team-${at}.`, prefixed)
      : mayWrite(`team-${at}`, `team-${at}.orders`, literal),
  );
  const all = [...others, mayWrite(benchUser, aclTopic, literal)];
  const client = await RawClient.connect(broker.bootstrap);
  for (let at = 0; at < count; at += aclsPerRequest) {
    const { results } = await client.call('CreateAcls', 2, { creations: all.slice(at, at + aclsPerRequest) });
    const refused = asList(results).find(({ errorCode }) => errorCode !== 0);
    if (refused !== undefined)
      throw new Error(`${broker.name} answered CreateAcls with error ${refused.errorCode}`);
  }
  const anyResource = { resourceTypeFilter: any, resourceNameFilter: null, patternTypeFilter: any };
  const filter = {
    ...anyResource,
    principalFilter: `User:${benchUser}`,
    hostFilter: null,
    operation: any,
    permissionType: any,
  };
  for (
    let tries = 1;
    asList((await client.call('DescribeAcls', 2, filter)).resources).length === 0;
    tries++
  ) {
    if (tries === 600) throw new Error(`${broker.name} does not describe the ACL of the producer`);
    await pause(100);
  }
  client.close();
}

function loginFrames(): Uint8Array {
  const header = { correlationId: 0, clientId: 'bench' };
  const mechanism = mechanismOf(benchUser);
  const { message } = mechanism.next([]) as { readonly message: Uint8Array };
  return joinBytes([
    framed(encodeRequest('SaslHandshake', 1, { mechanism: mechanism.name }, header)),
    framed(encodeRequest('SaslAuthenticate', 1, { authBytes: message }, header)),
  ]);
}

/** Microseconds for each request. A request that is refused ends the benchmark. */
export async function produceCpuUs(clients: Clients, broker: BenchBroker, seconds: number): Promise<number> {
  const [frames, opening] = [join(clients.folder, 'produce.frames'), join(clients.folder, 'login.frames')];
  writeFileSync(frames, produceFrame(aclTopic, { partitions: 1, recordsEach: 1 }));
  writeFileSync(opening, loginFrames());
  const client = await RawClient.connect(broker.bootstrap);
  const endBefore = await client.endOffset(aclTopic);
  const before = cpuSeconds(broker.pid);
  const load = { connections, window: 1, until: { seconds }, opening };
  const { requests } = await raw(clients, broker.securedPorts.SASL_PLAINTEXT!, frames, load);
  const cpuUs = ((cpuSeconds(broker.pid) - before) * 1e6) / requests;
  const stored = (await client.endOffset(aclTopic)) - endBefore;
  client.close();
  if (stored !== BigInt(requests))
    throw new Error(`${broker.name} has stored ${stored} of ${requests} records`);
  return cpuUs;
}

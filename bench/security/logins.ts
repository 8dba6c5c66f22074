/**
 * Broker CPU for a login: the connection, its TLS handshake if it has one, ApiVersions and SASL. A refused
 * login ends the benchmark.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { Endpoint } from '../../adapters/common/endpoint.ts';
import { mechanismOf } from '../../adapters/common/secured-cluster.ts';
import { socketOperations } from '../../adapters/common/sockets.ts';
import { saltedPassword, scram, scramCodes } from '../../conformance/driver/sasl/scram.ts';
import { RawClient } from '../../conformance/wire/raw-client.ts';
import type { BenchBroker } from '../lib/brokers.ts';
import { cpuSeconds } from '../lib/process-cost.ts';

export const loginKinds = ['PLAIN', 'SCRAM-SHA-256', 'PLAIN over TLS'] as const;
export type LoginKind = (typeof loginKinds)[number];

/** One of the users that `saslSettings` gives a broker. */
export const benchUser = 'user1';
const account = { name: 'SCRAM-SHA-256', user: benchUser, password: 'bench' } as const;
const iterations = 4_096;
const sideBySide = 4;

export async function addScramUser(broker: BenchBroker): Promise<void> {
  const { name, user, password } = account;
  const salt = new Uint8Array(16);
  const salted = saltedPassword(name, password, salt, iterations);
  const upsertions = [{ name: user, mechanism: scramCodes[name], iterations, salt, saltedPassword: salted }];
  const client = await RawClient.connect(broker.bootstrap);
  await client.call('AlterUserScramCredentials', 0, { deletions: [], upsertions });
  client.close();
  for (let tries = 1; ; tries++) {
    try {
      await loginCpuUs(broker, name, '', 1);
      return;
    } catch (refusal) {
      if (tries === 100) throw refusal;
      await pause(100); // The broker has not applied the credential yet.
    }
  }
}

function endpointOf({ securedPorts }: BenchBroker, kind: LoginKind, ca: string): Endpoint {
  const [host, port] = ['127.0.0.1', securedPorts.SASL_PLAINTEXT!];
  if (kind === 'SCRAM-SHA-256')
    return { host, port, sasl: async () => scram({ ...account, nonce: randomUUID() }) };
  const sasl = async () => mechanismOf(benchUser);
  if (kind === 'PLAIN') return { host, port, sasl };
  return { host, port: securedPorts.SASL_SSL!, sasl, tls: { ca } };
}

/** Microseconds for each of `count` logins. `ca` is the certificate of the authority. */
export async function loginCpuUs(
  broker: BenchBroker,
  kind: LoginKind,
  ca: string,
  count: number,
): Promise<number> {
  const endpoint = endpointOf(broker, kind, ca);
  const { handlers } = socketOperations(() => endpoint);
  const before = cpuSeconds(broker.pid);
  let begun = 0;
  const logInRepeatedly = async (): Promise<void> => {
    while (begun++ < count) await handlers['wire.close']!(await handlers['wire.open']!({ node: 1 }));
  };
  await Promise.all(Array.from({ length: sideBySide }, logInRepeatedly));
  return ((cpuSeconds(broker.pid) - before) * 1e6) / count;
}

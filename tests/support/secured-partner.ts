/** One broker with a SASL listener and an authorizer, and what a user that logs in there is allowed. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { authorizerSettings, saslSettings } from '../../adapters/common/secured-cluster.ts';
import { Partner } from '../../cli/exchange/partner.ts';
import type { Connection } from '../../conformance/driver/client/client.ts';
import { logIn } from '../../conformance/driver/sasl/log-in.ts';
import { type ScramLogin, scram } from '../../conformance/driver/sasl/scram.ts';

export async function withSecuredPartner<Result>(
  address: string,
  more: Readonly<Record<string, string>>,
  work: (partner: Partner) => Promise<Result>,
): Promise<Result> {
  const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-secured-'));
  const config = { ...saslSettings('SASL_PLAINTEXT'), ...authorizerSettings(false), ...more };
  const progress = (line: string): void => void process.stderr.write(`${line}\n`);
  try {
    const partner = await Partner.open(address, { workDirectory, progress, config });
    try {
      return await work(partner);
    } finally {
      await partner.close();
    }
  } finally {
    rmSync(workDirectory, { recursive: true, force: true });
  }
}

export type Login = Omit<ScramLogin, 'nonce'>;

/** `undefined` if the login is not accepted. */
export async function loggedIn({ client }: Partner, login: Login): Promise<Connection | undefined> {
  const connection = await client.connectTo({ protocol: 'SASL' });
  const { kind } = await logIn(connection, scram({ ...login, nonce: 'nonce' }));
  return kind === 'accepted' ? connection : undefined;
}

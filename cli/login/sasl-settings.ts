/** The SASL settings of a client configuration as a login. */
import { randomUUID } from 'node:crypto';
import type { Login } from '../../conformance/driver/access.ts';
import { type MechanismName, mechanismNames } from '../../conformance/driver/sasl/mechanism.ts';
import { oauthBearer } from '../../conformance/driver/sasl/oauth-bearer.ts';
import { plain } from '../../conformance/driver/sasl/plain.ts';
import { scram } from '../../conformance/driver/sasl/scram.ts';
import { keepSecret } from '../../conformance/driver/secrets.ts';
import { bearerOf } from './bearer-settings.ts';
import type { ClientSettings } from './client-settings.ts';
import { type JaasEntry, parseJaas } from './jaas.ts';

export interface SaslLogin {
  readonly sasl: NonNullable<Login['sasl']>;
  readonly user?: string;
  readonly password?: string;
  /** Absent where only the adapter can log in: with a delegation token, or a token of an endpoint. */
  readonly mechanism?: MechanismName;
}

const names = ['sasl.mechanism', 'sasl.mechanisms'];
const example =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="NAME" password="PASSWORD";';

export function saslOf(settings: ClientSettings, allowRemote: readonly string[]): SaslLogin {
  if (/^(GSSAPI|)$/i.test(settings.get(...names) ?? ''))
    settings.refuse(
      `ktck has no Kerberos (GSSAPI), the default of sasl.mechanism: set it to one of ${mechanismNames.join(', ')}`,
    );
  const mechanism = settings.oneOf(mechanismNames, ...names)!;
  const options = jaasOf(settings)?.options ?? new Map<string, string>();
  if (mechanism === 'OAUTHBEARER') {
    const { token, extensions, user } = bearerOf(settings, options, allowRemote);
    return {
      sasl: async () => oauthBearer(await token(), { extensions }),
      ...(user !== undefined && { user, mechanism }),
    };
  }
  const user = options.get('username') ?? settings.get('sasl.username');
  const password = options.get('password') ?? settings.secret('sasl.password');
  if (!user || !password)
    settings.refuse(
      `${mechanism} needs a user and a password: set sasl.jaas.config=${example} or sasl.username and sasl.password`,
    );
  if (mechanism === 'PLAIN') return { sasl: async () => plain(user, password), user, password, mechanism };
  const isToken = options.get('tokenauth')?.toLowerCase() === 'true';
  const login = { name: mechanism, user, password, ...(isToken && { extensions: { tokenauth: 'true' } }) };
  return {
    sasl: async () => scram({ ...login, nonce: randomUUID() }),
    ...(!isToken && { user, password, mechanism }),
  };
}

function jaasOf(settings: ClientSettings): JaasEntry | undefined {
  const text = settings.get('sasl.jaas.config');
  if (!text) return undefined;
  const entry =
    parseJaas(text) ??
    settings.refuse(
      `sasl.jaas.config must have the form ${example} (with the semicolon, and a backslash at the end of a line that goes on)`,
    );
  for (const [name, value] of entry.options) if (/password|secret/i.test(name)) keepSecret(value);
  if (!/\.(Plain|Scram|OAuthBearer)LoginModule$/.test(entry.module))
    settings.refuse(
      `ktck cannot run ${entry.module}: it knows Kafka's PlainLoginModule, ScramLoginModule and OAuthBearerLoginModule`,
    );
  return entry;
}

/** Turns the SASL settings of a client configuration into a login. */
import { randomUUID } from 'node:crypto';
import { type MechanismName, mechanismNames } from '../../conformance/driver/sasl/mechanism.ts';
import { oauthBearer } from '../../conformance/driver/sasl/oauth-bearer.ts';
import { plain } from '../../conformance/driver/sasl/plain.ts';
import { scram } from '../../conformance/driver/sasl/scram.ts';
import type { Login } from '../../conformance/driver/security/access.ts';
import { keepSecret } from '../../conformance/driver/security/secrets.ts';
import { parseJaas } from '../../reference/security/authentication/settings/jaas.ts';
import { bearerOf } from './bearer-settings.ts';
import type { ClientSettings } from './client-settings.ts';

export interface SaslLogin {
  readonly sasl: NonNullable<Login['sasl']>;
  readonly user?: string;
  readonly password?: string;
  /**
   * The mechanism with which a case can log in by itself. It is absent for a delegation token or a token of
   * an endpoint.
   */
  readonly mechanism?: MechanismName;
  /** The options of the login module that ktck does not use. */
  readonly unusedOptions: readonly string[];
}

const names = ['sasl.mechanism', 'sasl.mechanisms'];
const example =
  'org.apache.kafka.common.security.plain.PlainLoginModule required username="NAME" password="PASSWORD";';

/** Derives the SASL mechanism and its credentials from a client's settings. */
export async function saslOf(settings: ClientSettings, allowRemote: readonly string[]): Promise<SaslLogin> {
  if (/^(GSSAPI|)$/i.test(settings.get(...names) ?? ''))
    settings.refuse(
      `ktck has no Kerberos (GSSAPI), the default of sasl.mechanism: set it to one of ${mechanismNames.join(', ')}`,
    );
  const mechanism = settings.oneOf(mechanismNames, ...names)!;
  const options = loginOptions(settings);
  if (mechanism === 'OAUTHBEARER') {
    const { token, extensions, user, unusedOptions } = await bearerOf(settings, options, allowRemote);
    return {
      unusedOptions,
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
  const unusedOptions = [...options.keys()].filter((name) => !/^(username|password|tokenauth)$/.test(name));
  if (mechanism === 'PLAIN')
    return { sasl: async () => plain(user, password), user, password, mechanism, unusedOptions };
  const isToken = options.get('tokenauth')?.toLowerCase() === 'true';
  const login = { name: mechanism, user, password, ...(isToken && { extensions: { tokenauth: 'true' } }) };
  return {
    unusedOptions,
    sasl: async () => scram({ ...login, nonce: randomUUID() }),
    ...(!isToken && { user, password, mechanism }),
  };
}

/** Parses the options of `sasl.jaas.config`, and refuses a login module that ktck does not know. */
function loginOptions(settings: ClientSettings): ReadonlyMap<string, string> {
  const text = settings.get('sasl.jaas.config');
  if (!text) return new Map();
  const { className, options } = parseJaas('sasl.jaas.config', text);
  for (const [name, value] of options) if (/password|secret/i.test(name)) keepSecret(value);
  if (!/\.(Plain|Scram|OAuthBearer)LoginModule$/.test(className))
    settings.refuse(
      `ktck cannot run ${className}: it knows Kafka's PlainLoginModule, ScramLoginModule and OAuthBearerLoginModule`,
    );
  return options;
}

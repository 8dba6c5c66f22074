/**
 * Gets the token for an OAUTHBEARER login as a client configuration says: from an endpoint (KIP-768), from a
 * file, or as an unsecured token (KIP-255).
 */
import { readFileSync } from 'node:fs';
import type { ConnectionOptions } from 'node:tls';
import { fileURLToPath } from 'node:url';
import { Refused } from '../../adapters/common/subject.ts';
import { tokensFrom } from '../../adapters/common/token-endpoint.ts';
import { isPermitted } from '../../adapters/tcp/tcp-address.ts';
import { unsecuredToken } from '../../conformance/driver/sasl/oauth-bearer.ts';
import { keepSecret } from '../../conformance/driver/security/secrets.ts';
import { ClientSettings } from './client-settings.ts';
import { tlsOf } from './tls-settings.ts';

type JaasOptions = ReadonlyMap<string, string>;

export interface Bearer {
  readonly token: () => Promise<string>;
  readonly extensions: Readonly<Record<string, string>>;
  /** The subject of an unsecured token. */
  readonly user?: string;
  readonly unusedOptions: readonly string[];
}

const endpoint = 'sasl.oauthbearer.token.endpoint.url';
const handler = 'sasl.login.callback.handler.class';
const defaultLifetimeSeconds = 3600;

/** Returns the options whose names begin with the prefix, without that prefix. */
const withPrefix = (options: JaasOptions, prefix: string): Record<string, string> =>
  Object.fromEntries(
    [...options]
      .filter(([name]) => name.startsWith(prefix))
      .map(([name, value]) => [name.slice(prefix.length), value]),
  );

/** Parses a list of `name=value` pairs. */
const pairsIn = (text: string | undefined, separator: RegExp): Map<string, string> =>
  new Map(
    (text ?? '')
      .split(separator)
      .filter((pair) => pair.includes('='))
      .map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]),
  );

/** Derives the source of OAUTHBEARER tokens and the extensions from a client's settings. */
export async function bearerOf(
  settings: ClientSettings,
  jaas: JaasOptions,
  allowRemote: readonly string[],
): Promise<Bearer> {
  if (!/^$|\.OAuthBearer(Unsecured)?LoginCallbackHandler$/.test(settings.get(handler) ?? ''))
    settings.refuse(
      `ktck cannot run the class in ${handler}: write the token to a file, and name it as ${endpoint}=file:/PATH`,
    );
  settings.oneOf(['default', 'oidc'], 'sasl.oauthbearer.method');
  const url = settings.get(endpoint);
  if (!url) return unsecured(settings, jaas);
  const extensions = {
    ...withPrefix(jaas, 'extension_'),
    ...Object.fromEntries(pairsIn(settings.get('sasl.oauthbearer.extensions'), /\s*,\s*/)),
  };
  if (!/^(https?|file):/i.test(url) || !URL.canParse(url))
    settings.refuse(`${endpoint} must be a URL that begins with https:, http: or file:`);
  const parsed = new URL(url);
  // The endpoint has TLS settings of its own, among the options of the login module.
  const tlsSettings = new ClientSettings(
    settings.path,
    new Map([...jaas].filter(([name]) => name.startsWith('ssl.'))),
  );
  const tls = parsed.protocol === 'https:' ? await tlsOf(tlsSettings) : undefined;
  const token =
    parsed.protocol === 'file:'
      ? tokensFromFile(parsed)
      : tokensFromEndpoint(settings, jaas, { url: parsed, tls }, allowRemote);
  const unknown = [...jaas.keys()].filter(
    (name) => !/^(clientId$|clientSecret$|scope$|extension_|ssl\.)/.test(name),
  );
  return { token, extensions, unusedOptions: [...unknown, ...tlsSettings.unused] };
}

/** Returns a source of tokens that reads the file for each login, because another program may renew it. */
const tokensFromFile = (url: URL) => async (): Promise<string> => {
  try {
    const token = readFileSync(fileURLToPath(url), 'utf8').trim();
    keepSecret(token);
    return token;
  } catch (error) {
    throw new Refused(
      'LOGIN_REFUSED',
      `the token in ${url} cannot be read: ${(error as NodeJS.ErrnoException).code}`,
    );
  }
};

/** Returns the source of tokens from an OAuth endpoint, whose host must be permitted. */
function tokensFromEndpoint(
  settings: ClientSettings,
  jaas: JaasOptions,
  { url, tls }: { readonly url: URL; readonly tls: ConnectionOptions | undefined },
  allowRemote: readonly string[],
): Bearer['token'] {
  const host = url.hostname.replace(/^\[|\]$/g, '');
  if (!isPermitted(host, allowRemote))
    settings.refuse(`the token endpoint ${host} is not on this machine: add --allow-remote ${host}`);
  const names = (part: string): string[] => [
    `sasl.oauthbearer.client.credentials.client.${part}`,
    `sasl.oauthbearer.client.${part}`,
  ];
  const clientId = settings.get(...names('id')) ?? jaas.get('clientId');
  const clientSecret = settings.secret(...names('secret')) ?? jaas.get('clientSecret');
  if (!clientId || !clientSecret)
    settings.refuse(
      `${endpoint} needs clientId and clientSecret in sasl.jaas.config, or ${names('id')[1]} and ${names('secret')[1]}`,
    );
  const isEncoded = settings.oneOf(['true', 'false'], 'sasl.oauthbearer.header.urlencode') === 'true';
  const encoded = (text: string): string => (isEncoded ? encodeURIComponent(text) : text);
  const scope = settings.get('sasl.oauthbearer.scope') ?? jaas.get('scope');
  return tokensFrom({ url, tls, clientId: encoded(clientId), clientSecret: encoded(clientSecret), scope });
}

/** Derives an unsecured token and its extensions from the settings of Java or librdkafka. */
function unsecured(settings: ClientSettings, jaas: JaasOptions): Bearer {
  // Reading this switch of librdkafka keeps it out of the warning about unused settings.
  settings.get('enable.sasl.oauthbearer.unsecure.jwt');
  const librdkafkaOptions = pairsIn(settings.get('sasl.oauthbearer.config'), /\s+/);
  const numbers = Object.entries(withPrefix(jaas, 'unsecuredLoginNumberClaim_'));
  // The first character of a list is its separator.
  const lists = Object.entries(withPrefix(jaas, 'unsecuredLoginListClaim_'));
  const principalClaim =
    jaas.get('unsecuredLoginPrincipalClaimName') ?? librdkafkaOptions.get('principalClaimName') ?? 'sub';
  const claims: Record<string, unknown> = {
    ...withPrefix(jaas, 'unsecuredLoginStringClaim_'),
    ...Object.fromEntries(numbers.map(([name, value]) => [name, Number(value)])),
    ...Object.fromEntries(lists.map(([name, value]) => [name, value.slice(1).split(value[0] ?? ',')])),
    ...(librdkafkaOptions.has('principal') && { [principalClaim]: librdkafkaOptions.get('principal') }),
    ...(librdkafkaOptions.has('scope') && {
      [librdkafkaOptions.get('scopeClaimName') ?? 'scope']: librdkafkaOptions.get('scope')!.split(','),
    }),
  };
  const user = claims[principalClaim];
  if (typeof user !== 'string')
    settings.refuse(
      `OAUTHBEARER needs ${endpoint}, or for an unsecured token unsecuredLoginStringClaim_sub in sasl.jaas.config`,
    );
  const lifetime = Number(
    jaas.get('unsecuredLoginLifetimeSeconds') ??
      librdkafkaOptions.get('lifeSeconds') ??
      defaultLifetimeSeconds,
  );
  if (!(lifetime > 0))
    settings.refuse('the lifetime of an unsecured token must be a number of seconds above 0');
  const token = async (): Promise<string> => {
    const iat = Math.floor(Date.now() / 1000);
    return unsecuredToken({ ...claims, iat, exp: iat + lifetime });
  };
  return {
    token,
    user,
    unusedOptions: [...jaas.keys()].filter((name) => !name.startsWith('unsecuredLogin')),
    extensions: {
      ...withPrefix(jaas, 'unsecuredLoginExtension_'),
      ...withPrefix(librdkafkaOptions, 'extension_'),
    },
  };
}

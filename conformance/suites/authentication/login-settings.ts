/** One cluster on which the settings about logins have other values than their defaults. */
import { untestable } from '../../driver/endings.ts';
import { BROKER, described } from '../../testkit/admin/configs.ts';
import { type Context, saslApis } from '../../testkit/security/logins.ts';

export const ofPlain = 'listener.name.sasl_plaintext.plain.';
const ofBearer = 'listener.name.sasl_plaintext.oauthbearer.';
export const plainModule = 'org.apache.kafka.common.security.plain.PlainLoginModule';

export const limits = {
  sessionMs: 7_200_000,
  plainSessionMs: 10_800_000,
  tokenLifetimeMs: 600_000n,
  tokenExpiryMs: 300_000n,
  failureDelayMs: 700,
  frameBytes: 2_000,
} as const;

export const passwords = { ann: "a; b='c' //", bob: 'd "e"', carl: 'one-word' } as const;

const plainOptions = [
  `user_ann="${passwords.ann}"`,
  '/* user_dora="in a comment" */',
  `user_bob = '${passwords.bob}'`,
  `user_carl=${passwords.carl}`,
  'peer_emil="another option"',
];

const bearerOptions = [
  'unsecuredLoginStringClaim_sub="admin"',
  'unsecuredValidatorPrincipalClaimName="name"',
  'unsecuredValidatorScopeClaimName="roles"',
  'unsecuredValidatorRequiredScope="read write"',
  'unsecuredValidatorAllowableClockSkewMs="7200000"',
];

export const settingsApis = { ...saslApis, DescribeConfigs: 1 } as const;

export const loginSettings: Readonly<Record<string, string>> = {
  [`${ofPlain}sasl.jaas.config`]: `${plainModule} Sufficient ${plainOptions.join(' ')}; // the end`,
  [`${ofBearer}sasl.jaas.config`]: `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${bearerOptions.join(' ')};`,
  'connections.max.reauth.ms': String(limits.sessionMs),
  [`${ofPlain}connections.max.reauth.ms`]: String(limits.plainSessionMs),
  [`${ofBearer}connections.max.reauth.ms`]: '0',
  'delegation.token.secret.key': 'key-of-a-ktck-case',
  'delegation.token.max.lifetime.ms': String(limits.tokenLifetimeMs),
  'delegation.token.expiry.time.ms': String(limits.tokenExpiryMs),
  'delegation.token.expiry.check.interval.ms': '1000',
  'connection.failed.authentication.delay.ms': String(limits.failureDelayMs),
  'sasl.server.max.receive.size': String(limits.frameBytes),
};

/** The settings have the name of the listener in their prefix. With another one the case is untestable. */
export async function needListener({ client, cluster }: Context): Promise<void> {
  const entries = await described(client, BROKER, String(cluster.nodes[0]), ['listeners']);
  if (!/(^|,)SASL_PLAINTEXT:/.test(String(entries.get('listeners')?.value)))
    untestable('declined', 'the subject has no listener with the name SASL_PLAINTEXT');
}

/**
 * Broker settings for logins, with other values than the defaults. The cases that use them share a cluster.
 */
import { untestable } from '../../driver/endings.ts';
import { BROKER, describeConfigs } from '../../testkit/admin/configs.ts';
import { type Context, saslApis } from '../../testkit/security/logins.ts';

/** The prefix of settings that apply only to PLAIN on the listener SASL_PLAINTEXT. */
export const plainPrefix = 'listener.name.sasl_plaintext.plain.';
const bearerPrefix = 'listener.name.sasl_plaintext.oauthbearer.';
export const plainModule = 'org.apache.kafka.common.security.plain.PlainLoginModule';

export const loginLimits = {
  sessionMs: 7_200_000,
  plainSessionMs: 10_800_000,
  tokenLifetimeMs: 600_000n,
  tokenExpiryMs: 300_000n,
  failureDelayMs: 700,
  frameBytes: 2_000,
} as const;

/** Passwords that test the JAAS parser: separators within double quotes, single quotes, and no quotes. */
export const passwords = { ann: "a; b='c' //", bob: 'd "e"', carl: 'one-word' } as const;

/** Neither dora, who is in a comment, nor emil, whose option lacks `user_`, may become a user. */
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
  [`${plainPrefix}sasl.jaas.config`]: `${plainModule} Sufficient ${plainOptions.join(' ')}; // the end`,
  [`${bearerPrefix}sasl.jaas.config`]: `org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ${bearerOptions.join(' ')};`,
  'connections.max.reauth.ms': String(loginLimits.sessionMs),
  [`${plainPrefix}connections.max.reauth.ms`]: String(loginLimits.plainSessionMs),
  [`${bearerPrefix}connections.max.reauth.ms`]: '0',
  'delegation.token.secret.key': 'key-of-a-ktck-case',
  'delegation.token.max.lifetime.ms': String(loginLimits.tokenLifetimeMs),
  'delegation.token.expiry.time.ms': String(loginLimits.tokenExpiryMs),
  'delegation.token.expiry.check.interval.ms': '1000',
  'connection.failed.authentication.delay.ms': String(loginLimits.failureDelayMs),
  'sasl.server.max.receive.size': String(loginLimits.frameBytes),
};

/** Ends the case as untestable unless the broker has the listener that the prefixes above name. */
export async function requireSaslListener({ client, cluster }: Context): Promise<void> {
  const entries = await describeConfigs(client, BROKER, String(cluster.nodes[0]), ['listeners']);
  if (!/(^|,)SASL_PLAINTEXT:/.test(String(entries.get('listeners')?.value)))
    untestable('declined', 'the subject has no listener with the name SASL_PLAINTEXT');
}

/** Goal: no security setting is ignored in silence, and no refusal repeats a password. */
import { expect, test } from 'vitest';
import { newestRelease } from '../../../../spec/protocol/releases.ts';
import { parseBrokerConfig } from '../../../core/config/broker-config.ts';
import { isConfigError } from '../../../core/config/config-value.ts';
import { checkDynamicConfig } from '../../../core/config/dynamic-config.ts';
import { nodeCryptography } from '../../../hosts/node/ports/cryptography.ts';
import { seededRandom } from '../../../testing/disk-random.ts';
import { parseJaas } from './jaas.ts';
import { type NodeSecurity, nodeSecurity } from './node-security.ts';
import { principalMapping } from './principal-mapping.ts';

const MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required';
const JAAS = 'listener.name.outer.plain.sasl.jaas.config';
const base = {
  'listener.security.protocol.map': 'OUTER:SASL_SSL,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  [JAAS]: `${MODULE} username="a" password="hidden" user_a="hidden";`,
};

function read(changes, listeners = ['OUTER'], warnings: string[] = []) {
  const texts = Object.fromEntries(
    Object.entries({ ...base, ...changes }).filter(([, value]) => value !== undefined),
  );
  const config = parseBrokerConfig(texts as never, newestRelease, (warning) => warnings.push(warning));
  if (isConfigError(config)) return { refused: config.message };
  const roles = { listeners, isController: false, reachesBrokers: true, reachesControllers: true };
  return nodeSecurity(config, roles, { cryptography: nodeCryptography, random: seededRandom(1) });
}

test.each([
  [{ 'sasl.enabled.mechanisms': undefined }, /GSSAPI \(Kerberos\)/],
  [
    { 'listener.name.outer.sasl.enabled.mechanisms': 'PLAIN,GSSAPI' },
    /outer.sasl.enabled.mechanisms has GSSAPI/,
  ],
  [{ 'sasl.mechanism.inter.broker.protocol': undefined }, /inter.broker.protocol has GSSAPI/],
  [{ [JAAS]: undefined }, /PLAIN needs the setting/],
  [{ [JAAS]: `${MODULE} user_a="hidden"` }, /must be one login module/],
  [{ [JAAS]: `${MODULE} user_a="hidden;` }, /must be one login module/],
  [{ [JAAS]: `${MODULE} user_a="hidden";` }, /add username/],
  [{ [JAAS]: 'example.Ldap required password="hidden";' }, /not load Java classes/],
  [
    { 'listener.name.outer.plain.sasl.server.callback.handler.class': 'example.Ldap' },
    /not load Java classes/,
  ],
  [{ 'sasl.server.callback.handler.class': 'example.Ldap' }, /set per mechanism/],
  [{ 'principal.builder.class': 'example.Builder' }, /not load Java classes/],
  [{ 'ssl.engine.factory.class': 'example.Engine' }, /not load Java classes/],
  [{ 'listener.name.outer.ssl.client.auth': 'always' }, /outer.ssl.client.auth/],
  [{ 'listener.name.OUTER.ssl.client.auth': 'required' }, /lower case/],
  [{ 'ssl.principal.mapping.rules': 'RULE:a/b' }, /no rule at/],
  [{ 'ssl.principal.mapping.rules': 'RULE:\\p{Alpha}+/b/' }, /Java and JavaScript/],
  [{ 'config.providers': 'file', [JAAS]: `${MODULE} user_a="\${file:/a:hidden}";` }, /config.providers/],
  [{ 'listener.security.protocol.map': 'OUTER:SASL_SSL' }, /controllers accept any client/],
  [{ 'inter.broker.listener.name': 'SSL' }, /SSL, which is not in listeners/],
])('refuses %j', (changes, reason) => {
  expect(read(changes)).toEqual({ refused: expect.stringMatching(reason) });
  expect(JSON.stringify(read(changes))).not.toContain('hidden');
});

const BEARER = 'org.apache.kafka.common.security.oauthbearer';
const KEYS_URL = { 'sasl.oauthbearer.jwks.endpoint.url': 'file:///keys.json' };
const UNSIGNED = {
  'listener.name.outer.oauthbearer.sasl.server.callback.handler.class': `${BEARER}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
};
const OPTION = 'unsecuredLoginStringClaim_sub="a"';

test.each([
  ['', {}, /anybody log in as any user with an unsigned token\. To verify/],
  ['', KEYS_URL, /would ignore sasl.oauthbearer.jwks.endpoint.url/],
  [OPTION, KEYS_URL, /would ignore sasl.oauthbearer.jwks.endpoint.url/],
  [OPTION, { 'listener.name.outer.sasl.oauthbearer.expected.issuer': 'a' }, /would ignore listener.*issuer/],
  [OPTION, { 'sasl.oauthbearer.expected.audience': 'a' }, /would ignore .*audience/],
  [OPTION, {}, undefined],
  ['', UNSIGNED, undefined],
  ['', { ...UNSIGNED, ...KEYS_URL }, undefined],
])('unsigned tokens are accepted only on purpose: options %j, settings %j', (options, settings, reason) => {
  const { refused } = read({
    'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER',
    'listener.name.outer.oauthbearer.sasl.jaas.config': `${BEARER}.OAuthBearerLoginModule required ${options};`,
    ...settings,
  });
  expect(refused).toEqual(reason && expect.stringMatching(reason));
});

test('refuses a listener without a protocol beside a secured one, and a secured one that does not exist', () => {
  expect(read({}, ['OUTER', 'INNER'])).toEqual({
    refused: expect.stringMatching(/INNER has no security protocol/),
  });
  expect(read({}, ['PLAINTEXT'])).toEqual({ refused: expect.stringMatching(/secures the listener OUTER/) });
});

test('a setting of the mechanism counts before that of the listener, and that before the general one', () => {
  const warnings: string[] = [];
  const changes = {
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
    'connections.max.reauth.ms': '1',
    'listener.name.outer.connections.max.reauth.ms': '2',
    'listener.name.outer.scram-sha-256.connections.max.reauth.ms': '3',
    'ssl.client.auth': 'required',
  };
  const { sasl, tls } = (read(changes, ['OUTER'], warnings) as NodeSecurity).listeners[0]!;
  expect([...sasl!.mechanisms.values()].map(({ maxSessionMs }) => maxSessionMs)).toEqual([2, 3]);
  expect(tls?.clientAuth).toBe('none');
  expect(warnings).toEqual([
    'ssl.client.auth applies to SASL_SSL only when set as listener.name.outer.ssl.client.auth',
  ]);
});

test('the settings of a secured listener cannot be changed while the broker runs', () => {
  const change = new Map([['listener.name.outer.ssl.client.auth', 'required']]);
  expect(checkDynamicConfig(change, 'own', parseBrokerConfig(base) as never)).toMatch(
    /while this broker runs/,
  );
});

test('reads quotes, escapes and comments of JAAS', () => {
  const { options } = parseJaas(
    'a',
    `a.B REQUIRED /* x; */ one=two "user_a b"='c;"=' three = "\\"\\\\\\101"; // end`,
  );
  expect(Object.fromEntries(options)).toEqual({ one: 'two', 'user_a b': 'c;"=', three: '"\\A' });
});

test.each([
  ['CN=Ann,OU=dev', 'ann@dev'],
  ['CN=a/b', 'a/$'],
  ['O=other', undefined],
])('maps the subject %s to %s', (subject, name) => {
  expect(principalMapping('RULE:^CN=(.*?),OU=(.*)$/$1@$2/L, RULE:(?i)cn=(a)\\/b/$1\\/\\$/')(subject)).toBe(
    name,
  );
});

/** The places in which a password is recognised, and the texts that only look like one. */
import { expect, test, vi } from 'vitest';
import { keepInheritedPasswords, keepPasswordsIn, withoutPasswords } from './passwords.ts';
import { withoutPhrases, withoutSecrets } from './secrets.ts';

let count = 0;
/** The registry lasts as long as the process, so each test has a password of its own. */
const newPassword = (middle = ''): string => `Zq${++count}${middle}made-up`;

test.each([
  ['DB=postgres://app:PW@127.0.0.1/db ./broker', ''],
  ['./broker --store redis://:PW@127.0.0.1', '@/:'],
  ['tcp:ann:PW@127.0.0.1:9092', ''],
  ['./broker --dsn app:PW@tcp(127.0.0.1)/db', ''],
  ['./broker --config ssl.key.password=PW --port 1', '=/+'],
  ["./broker --config 'ssl.key.password=PW' --port 1", ' ;&'],
  ["./broker --config ssl.key.password='PW'", ' "$'],
  ['java -Dssl.truststore.password=PW Broker', ''],
  ['./broker --password PW', ''],
  ['./broker --s3-secret-key "PW"', ' ;'],
  ['./broker -token=PW', ''],
  ['PGPASSWORD=PW ./broker; echo done', ''],
  ['./broker "Server=db;Pwd=PW;Uid=a"', ''],
  ['https://store/?user=a&token=PW&b=c', ''],
  ['PlainLoginModule required username="a" password="PW";', ' ;'],
  ['PlainLoginModule required username="a" user_bob = "PW";', ''],
  [String.raw`./broker --jaas "PlainLoginModule required password=\"PW\";"`, ' '],
  ['OAuthBearerLoginModule required clientSecret="PW";', ''],
  [`./broker --json '{"sasl":{"password":"PW"}}'`, ' '],
  ['store:\n  password: PW\n', ''],
  ["curl -H 'Authorization: Bearer PW' 127.0.0.1", ''],
  ['curl -u ann:PW 127.0.0.1', ''],
])('hides the password in %j, and wherever else it appears', (template, middle) => {
  const password = newPassword(middle);
  const stars = '*'.repeat(password.length);
  expect(withoutPasswords(template.replace('PW', () => password))).toBe(template.replace('PW', stars));
  expect(withoutSecrets(`login with ${password} failed`)).toBe(`login with ${stars} failed`);
});

test.each([
  [(password) => ['./broker', '--password', password]],
  [(password) => ['./broker', `--password=${password}`]],
  [(password) => ({ services: { db: { env: { POSTGRES_PASSWORD: password } } } })],
  [(password) => ({ commands: { stop: `db-admin --password '${password}' stop` } })],
])('finds a password in arguments and settings: %s', (given) => {
  const password = newPassword(' ;&');
  keepPasswordsIn(given(password));
  expect(withoutSecrets(`is ${password}`)).toBe(`is ${'*'.repeat(password.length)}`);
});

test.each([
  ['./broker --add-scram [name=a,password=made-up-a,b=c]', 'made-up-a'],
  [`DB_PASSWORD=\${OTHER:-made-up-b} ./broker`, 'made-up-b'],
  ['postgres://app:made%20up%2Fc@127.0.0.1', 'made up/c'],
])('hides the password of %s as the program sees it', (command, password) => {
  keepPasswordsIn(command);
  expect(withoutSecrets(password)).toBe('*'.repeat(password.length));
});

test('a short password is hidden beside its name, and stays an ordinary word', () => {
  expect(withoutPasswords('./broker --password test pg://a:b@db')).toBe(
    './broker --password **** pg://a:*@db',
  );
  expect(withoutSecrets('no test failed: ./broker --password test')).toBe(
    'no test failed: ./broker --password ****',
  );
});

test('the passwords of inherited variables are hidden, and not the words of a commit message', () => {
  vi.stubEnv('MY_TOKEN', 'made-up-d');
  vi.stubEnv('MY_STORE', 'pg://me:made-up-e@db');
  vi.stubEnv('MY_COMMIT_MESSAGE', 'Delegation token: offsets, and --password handling');
  keepInheritedPasswords();
  expect(withoutSecrets('made-up-d made-up-e offsets handling')).toBe('********* ********* offsets handling');
});

test("ktck's own words stay, although they equal a password", () => {
  keepPasswordsIn({ name: 'made-up-g', env: { DB_PASSWORD: 'made-up-g' } });
  expect(withoutPhrases('{"case": "guarantees/made-up-g"}')).toBe('{"case": "guarantees/made-up-g"}');
});

test.each([
  'exec:./broker --password $DB_PASSWORD --token "$(cat token)"',
  `exec:./broker --tls-key ${import.meta.filename} --use-token true --password-file a --no-password --port 1`,
  'exec:./broker --voters raft://a:9093,2@b:9093 --listeners PLAINTEXT://127.0.0.1:9092',
  'exec:docker run --user 1000:1000 broker',
  'authentication/token[mechanism=PLAIN]',
  'apache-kafka@4.3.1?mode=zk',
])('leaves %s as it is', (text) => {
  expect(withoutPasswords(text)).toBe(text);
});

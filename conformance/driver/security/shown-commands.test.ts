/** What outputs show of a command, and of an address with one. */
import { expect, test } from 'vitest';
import { fullAddress, programAddress, publicAddress } from './public-address.ts';
import { shownCommand } from './shown-commands.ts';

test.each([
  ['./broker', './broker'],
  ['python3 adapter.py', 'python3 adapter.py'],
  ['python3 adapter.py secret', 'python3 adapter.py …'],
  ['./broker secret', './broker …'],
  ['./broker -psecret.py', './broker …'],
  ['./broker;secret', './broker …'],
  ['./broker\nsecret.sh', './broker …'],
  [`A=secret B='a secret' C="$D secret" ./broker`, './broker …'],
  ['exec env A=secret "/opt/broker" secret', '/opt/broker …'],
  ['cd secret && ./broker', './broker …'],
  ['A=$(echo secret b) ./broker', 'sh …'],
  ['A=`echo secret b` ./broker', 'sh …'],
  [`A=\${B:-a secret b} ./broker`, 'sh …'],
  [String.raw`A=a\ secret ./broker`, 'sh …'],
  [String.raw`A="a\" secret b" ./broker`, 'sh …'],
  ['"./broker secret"', 'sh …'],
  ['ann:secret@host', 'sh …'],
  [['bash', '-c', 'A=secret ./broker', 'secret'], './broker …'],
  [['./broker', '-c', 'secret'], './broker …'],
])('%j is shown as %s', (command, shown) => {
  expect(shownCommand(command)).toBe(shown);
});

test.each([
  ['exec:A=secret ./broker', 'exec:./broker'],
  ['exec:./broker secret #0123456789', 'exec:./broker'],
  ['stdio:go run adapter.go', 'stdio:go'],
  ['client:node adapter.mjs secret', 'client:node adapter.mjs'],
  ['mine://ann:secret@host', 'mine:'],
])('the public form of %s is %s with an id, and leads back to it', (address, program) => {
  const shown = publicAddress(address);
  expect(shown.replace(/#\w{10}$/, '#')).toBe(`${program}#`);
  expect([publicAddress(shown), fullAddress(shown), programAddress(shown)]).toEqual([
    shown,
    address,
    program,
  ]);
});

test.each([
  'exec:',
  'exec:./broker',
  'stdio:python3 adapter.py',
  'tcp:127.0.0.1:9092',
  'file:my folder/a=b.yaml',
  'builtin:reference?mode=zk',
  'apache-kafka@4.3.1?mode=zk',
])('%s is public as it is', (address) => {
  expect([publicAddress(address), fullAddress(address)]).toEqual([address, address]);
});

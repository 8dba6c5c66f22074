/**
 * Properties, config providers, JAAS, key stores and signed tokens are read as Java and Kafka 4.3.1 read the
 * same inputs.
 */
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { providedValue } from '../../reference/hosts/node/formats/config-providers.ts';
import { readKeyStore, readTrustStore } from '../../reference/hosts/node/formats/key-stores.ts';
import { propertiesIn } from '../../reference/hosts/node/formats/settings-file.ts';
import { nodeCryptography } from '../../reference/hosts/node/ports/cryptography.ts';
import { signedValidator } from '../../reference/security/authentication/mechanisms/web-tokens.ts';
import { InvalidSetting } from '../../reference/security/authentication/settings/invalid-setting.ts';
import { parseJaas } from '../../reference/security/authentication/settings/jaas.ts';
import { javaTools } from '../group-clients/clients.ts';
import { conclude } from '../support/external-session.ts';
import {
  type Input,
  jaasInputs,
  propertiesInputs,
  run,
  storeInputs,
  tokenInputs,
  variableInputs,
} from './formats/inputs.ts';

const lines = (map: ReadonlyMap<string, string>): string[] =>
  [...map].map((entry) => entry.join(' -> ')).sort();
const encoded = (pem: string): string => new X509Certificate(pem).raw.toString('base64');

/** In the form of `Formats.java`. */
const readers: Readonly<Record<Input[0], (...args: string[]) => unknown>> = {
  properties: (path) => lines(propertiesIn(path, readFileSync(path, 'latin1'))),
  variables: (path) => providedValue('value', propertiesIn(path, readFileSync(path, 'latin1'))),
  jaas: (text) => lines(parseJaas('sasl.jaas.config', text).options),
  async key(path, store, key) {
    const own = await readKeyStore(readFileSync(path), { store, key });
    return typeof own === 'string' ? null : own.cert.split(/(?=-----BEGIN)/).map(encoded);
  },
  async trust(path, password) {
    const trusted = await readTrustStore(readFileSync(path), password);
    return typeof trusted === 'string' ? null : trusted.map(encoded).sort();
  },
  token(keysUrl, token) {
    const verdict = signedValidator({
      cryptography: nodeCryptography,
      keySets: {
        keysAt: (url) => JSON.parse(readFileSync(new URL(url), 'utf8')).keys,
        missed: () => undefined,
      },
      keysUrl,
      userClaim: 'sub',
      scopeClaim: 'scope',
      issuer: undefined,
      audiences: ['kafka'],
      clockSkewMs: 0,
    })(token, Date.now());
    return 'user' in verdict ? verdict.user : null;
  },
};

async function resultOf([kind, ...args]: Input): Promise<unknown> {
  try {
    return await readers[kind](...args);
  } catch (error) {
    if (error instanceof InvalidSetting) return null;
    throw error;
  }
}

await conclude(async () => {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-formats-'));
  const makers = [propertiesInputs, variableInputs, jaasInputs, storeInputs, tokenInputs];
  const inputs = (await Array.fromAsync(makers, (make) => make(folder))).flat();
  writeFileSync(join(folder, 'inputs.json'), JSON.stringify(inputs));
  const source = join(import.meta.dirname, 'formats/Formats.java');
  run(folder, 'java', ['-XX:TieredStopAtLevel=1', '-cp', javaTools(), source, 'inputs.json', 'java.json']);
  const ofJava: unknown[] = JSON.parse(readFileSync(join(folder, 'java.json'), 'utf8'));
  const differences: string[] = [];
  for (const [at, input] of inputs.entries()) {
    const [java, ours] = [ofJava[at], await resultOf(input)];
    if (!isDeepStrictEqual(java, ours)) differences.push(JSON.stringify({ input, java, ours }));
  }
  if (differences.length > 0)
    throw new Error(
      `${differences.join('\n')}\n${differences.length} inputs are read differently; their files stay in ${folder}`,
    );
  rmSync(folder, { recursive: true });
  const accepted = ofJava.filter((result) => result !== null).length;
  return `${inputs.length} inputs are read as Java reads them; it accepts ${accepted}`;
});

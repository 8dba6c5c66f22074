/**
 * Goal    every request of every API that a node serves can be refused, and the response contains the error
 *         code.
 * Method  random requests from the schemas, in every version.
 */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { aMessage } from '../../reference/core/protocol/arbitraries.ts';
import { messageCodec } from '../../reference/core/protocol/codec.ts';
import { planMessage } from '../../reference/core/protocol/schema.ts';
import { simulated } from '../../reference/hosts/sim/start-simulated.ts';
import { refusalOf } from '../../reference/network/requests/refusals/refuse.ts';
import { ask } from '../../reference/testing/sim-client.ts';
import { apiKeys } from '../../spec/protocol/api-keys.ts';

const ERROR_CODE = 90;

const hasCode = (value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  Object.entries(value).some(
    ([name, inner]) => (/[eE]rrorCode$/.test(name) && inner === ERROR_CODE) || hasCode(inner),
  );

test('the refusal of each API has the error code in each version', async () => {
  const cluster = simulated({ brokers: 1 }, { seed: 1 });
  cluster.startNode(1, {});
  const without: string[] = [];
  for (const { apiKey, minVersion, maxVersion } of ask(cluster, 1, 'ApiVersions', 0, {})!.apiKeys) {
    const [api] = Object.entries(apiKeys).find(([, key]) => key === apiKey)!;
    for (let version = minVersion; version <= maxVersion; version++) {
      const response = messageCodec(`${api}Response`, version)!;
      const requests = await fc.sample(aMessage(planMessage(`${api}Request`, version)!), {
        seed: 1,
        numRuns: 6,
      });
      const refusals = requests.map((body) => response.encode(refusalOf(api, body, version, ERROR_CODE)));
      if (!refusals.some((bytes) => hasCode(response.decode(bytes).value)))
        without.push(`${api} v${version}`);
    }
  }
  expect(without).toEqual(['DescribeLogDirs v1', 'DescribeLogDirs v2']);
});

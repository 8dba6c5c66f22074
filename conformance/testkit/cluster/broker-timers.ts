/** Reads the timeouts of a broker from the settings that it describes. */
import { CaseEnded } from '../../driver/endings.ts';
import { BROKER } from '../admin/configs.ts';
import type { Brokers } from './brokers.ts';

/**
 * Returns the milliseconds of a broker's setting, or `undefined` if the broker does not describe it. The
 * cases of DescribeConfigs report an unreadable response.
 */
export async function describedMs(brokers: Brokers, node: number, name: string): Promise<number | undefined> {
  if (!brokers.client.versions('DescribeConfigs')) return undefined;

  const resources = [{ resourceType: BROKER, resourceName: String(node), configurationKeys: [name] }];
  const response = await brokers.call(node, 'DescribeConfigs', { resources }, 4).catch((error: unknown) => {
    if (!(error instanceof CaseEnded) || error.ending.kind === 'gone') throw error;
  });

  const ms = Number(response?.results[0]?.configs.find((entry) => entry.name === name)?.value);
  return ms > 0 ? ms : undefined;
}

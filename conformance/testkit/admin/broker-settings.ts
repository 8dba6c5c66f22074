/** The value of a broker setting, for cases that take the broker as it is. */
import type { CaseContext } from '../../case.ts';
import { BROKER, described } from './configs.ts';

/** The value that the runner has set, or else the one in DescribeConfigs; `undefined` if there is neither. */
export async function brokerSetting(
  { client, cluster, config }: CaseContext,
  name: string,
): Promise<string | undefined> {
  if (config[name] !== undefined || !client.versions('DescribeConfigs')) return config[name];
  return (await described(client, BROKER, String(cluster.nodes[0]), [name])).get(name)?.value ?? undefined;
}

/** The limits on the rate of new connections to a node, from its settings and the quotas of the cluster. */
import type { MetadataImage } from '../../cluster/metadata/image.ts';
import type { BrokerConfig } from '../../core/config/broker-config.ts';
import { interBrokerListener } from '../../core/config/listeners.ts';
import { ConnectionRates } from '../../security/quotas/connection-rates.ts';
import type { NodeOptions } from './node.ts';

export const connectionRatesOf = (
  { listeners }: Pick<NodeOptions, 'listeners'>,
  image: () => MetadataImage,
  config: () => BrokerConfig,
): ConnectionRates =>
  new ConnectionRates({
    table: () => image().quotas,
    config,
    protectedListener: listeners.length > 1 ? interBrokerListener(config()) : undefined,
  });

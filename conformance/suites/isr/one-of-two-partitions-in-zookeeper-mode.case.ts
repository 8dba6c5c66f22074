import { inZooKeeperMode } from '../../testkit/variants/in-zookeeper-mode.ts';
import original from './one-of-two-partitions.case.ts';

export default inZooKeeperMode(original);

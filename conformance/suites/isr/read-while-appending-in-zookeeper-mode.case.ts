import { inZooKeeperMode } from '../../testkit/variants/in-zookeeper-mode.ts';
import original from './read-while-appending.case.ts';

export default inZooKeeperMode(original);

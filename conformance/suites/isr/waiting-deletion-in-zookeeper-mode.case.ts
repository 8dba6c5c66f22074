import { inZooKeeperMode } from '../../testkit/variants/in-zookeeper-mode.ts';
import original from './waiting-deletion.case.ts';

export default inZooKeeperMode(original);

import { inZooKeeperMode } from '../../testkit/variants/in-zookeeper-mode.ts';
import original from './requests-to-a-follower.case.ts';

export default inZooKeeperMode(original);

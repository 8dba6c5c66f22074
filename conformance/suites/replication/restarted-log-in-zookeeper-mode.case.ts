import { inZooKeeperMode } from '../../testkit/variants/in-zookeeper-mode.ts';
import original from './restarted-log.case.ts';

export default inZooKeeperMode(original);

import { inZooKeeperMode } from '../../testkit/variants/in-zookeeper-mode.ts';
import original from './waiting-requests.case.ts';

export default inZooKeeperMode(original);

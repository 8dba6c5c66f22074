import { inZooKeeperMode } from '../../testkit/variants/in-zookeeper-mode.ts';
import original from './closest-of-several.case.ts';

export default inZooKeeperMode(original);

import { inZooKeeperMode } from '../../testkit/variants/in-zookeeper-mode.ts';
import original from './truncated-while-cleaned.case.ts';

/**
 * Runs the case in ZooKeeper mode: a follower truncates its log during a cleaning, and must keep the value
 * that a truncated record would have replaced.
 */
export default inZooKeeperMode(original);

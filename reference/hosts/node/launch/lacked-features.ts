/**
 * The variable in which the runner names a file. The ZooKeeper server adds a line to it for each feature that
 * it lacks. It has its own module, so that the runner need not load the server.
 */
export const LACKED_FEATURES_VARIABLE = 'KTCK_ZOOKEEPER_LACKS';

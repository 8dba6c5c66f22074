/**
 * The templates of the subject files and scripts that `ktck init` writes for a broker, a cluster or a proxy.
 * They start the reference or an example, so that they work before the user has edited them.
 */

/** A subject file with its script, and what to tell the user. */
export interface Starter {
  readonly subjectFile: string;
  readonly scriptName: string;
  readonly script: string;
  /** The texts of further files, by their names. */
  readonly otherFiles?: Readonly<Record<string, string>>;
  readonly advice: string;
}

/** Renders the first lines of a subject file. */
export const headOf = (name: string): string => `schemaVersion: 1
name: ${name}
version: 0.1.0
kind: broker`;

const clusterClaims = `claims:
  # Leave out isr if your broker replicates without in-sync replicas.
  profiles: [protocol, isr]`;

const waits = `# The longest times until your broker has applied retention to a log, and has compacted it. A case fails
# after twice the time. Delete a line to leave its cases out.
waits:
  retentionMs: 10000
  compactionMs: 10000`;

const clusterWaits = `${waits}
  # Twice the time that your cluster needs to replace a killed leader. Without it ktck assumes 15 s.
  # failoverMs: 8000`;

const reuse = `  # A cluster that has recovered from a fault serves the next test too. Delete this line if your nodes
  # start in under a second.
  reuse: true`;

const waitsAdvice =
  'Cases expect retention and compaction within 10 s. Shorten the intervals of your broker, or change "waits" in the subject file.';
const timersAdvice =
  'A fault lasts until the timers of your nodes have expired. Set their session timeout and replica lag time to about 5 s.\nktck reads replica.lag.time.max.ms from DescribeConfigs for a broker, and the time of a failover from "waits.failoverMs".';

const reference = `"$KTCK_NODEJS" "$KTCK_CLI" reference \\
  --config log.initial.task.delay.ms=500 --config log.retention.check.interval.ms=500 --config log.cleaner.backoff.ms=500`;
const build = '  # build: make   # runs once in each command of ktck, so that your current code is tested';
const scriptName = 'start-node';
const advice = `They start the reference broker until you put your command into ${scriptName}.\n${waitsAdvice}`;

const variables = `#!/bin/sh
# Runs one node in the foreground. Its output goes into the report through a pipe: flush each line. ktck sets:
#   KTCK_NODE_ID     its id, from 1
#   KTCK_LISTEN      host:port, on which it serves clients and which it advertises to them
#   KTCK_DATA_DIR    the directory for all its data; the same one after a restart`;

export const brokerStarter: Starter = {
  subjectFile: `${headOf('my-broker')}
launch:
  argv: [./${scriptName}]
${build}
# A broker that keeps its records only in memory has control: [].
# With powerLoss, it may lose what it has not synced in KTCK_DATA_DIR.
control: [restart, kill, pause, powerLoss]
${waits}
`,
  scriptName,
  script: `${variables}
#
# Replace the rest of this file with your command, for example:
#   exec ./my-broker --listen "$KTCK_LISTEN" --data "$KTCK_DATA_DIR"
exec ${reference} \\
  --port "$KTCK_PORT_CLIENT" --data "$KTCK_DATA_DIR"
`,
  advice,
};

export const clusterStarter: Starter = {
  subjectFile: `${headOf('my-cluster')}
launch:
  argv: [./${scriptName}]
${build}
  # Each name gives each node another free port.
  ports: [peer]
topology:
  nodes: [3]
${reuse}
# With wipe, a node returns with an empty KTCK_DATA_DIR. With powerLoss, it loses what it has not synced there.
# With partition, ktck cuts the links between the nodes. They must reach each other at KTCK_NODES_PEER.
control: [restart, kill, pause, wipe, powerLoss, partition]
${clusterWaits}
${clusterClaims}
`,
  scriptName,
  script: `${variables}
#   KTCK_PORT_PEER   a free port for the other nodes
#   KTCK_NODES_PEER  this port of all nodes: 1@127.0.0.1:18212,2@127.0.0.1:18214,...
#
# Replace the rest of this file with your command, for example:
#   exec ./my-broker --id "$KTCK_NODE_ID" --listen "$KTCK_LISTEN" --data "$KTCK_DATA_DIR" --peers "$KTCK_NODES_PEER"
for peer in $(echo "$KTCK_NODES_PEER" | tr , ' '); do set -- "$@" --controller "$peer"; done
# With partition under control, followers must fetch through a proxy.
[ "$KTCK_ADVERTISED_PORT_CLIENT" = "$KTCK_PORT_CLIENT" ] || set -- "$@" --peer-port "$KTCK_ADVERTISED_PORT_CLIENT"
# A node that tells the others its address must name its proxy, or their requests bypass a cut link.
set -- "$@" --config controller.listener.names=CONTROLLER \\
  --config "advertised.listeners=CONTROLLER://127.0.0.1:$KTCK_ADVERTISED_PORT_PEER"
# A fault lasts until the timers of the nodes have expired, so short timers let a run test more faults.
set -- "$@" --config broker.heartbeat.interval.ms=250 --config broker.session.timeout.ms=4000 \\
  --config replica.lag.time.max.ms=5000 --config group.initial.rebalance.delay.ms=0 \\
  --config offsets.topic.num.partitions=3 --config transaction.state.log.num.partitions=3 \\
  --config unclean.leader.election.interval.ms=1000
# To see a failure, remove the # from the next line. It gives each node a bug that loses records.
# set -- "$@" --mutant GUA-014-a
exec ${reference} \\
  --combined --node-id "$KTCK_NODE_ID" --port "$KTCK_PORT_CLIENT" --data "$KTCK_DATA_DIR" \\
  --cluster-id "$KTCK_CLUSTER_ID" "$@"
`,
  advice: `${advice}\n${timersAdvice}`,
};

export const zookeeperStarter: Starter = {
  subjectFile: `${headOf('my-cluster')}
# Each cluster gets an empty ZooKeeper. This server comes with ktck, and needs no Java.
zookeeper: builtin
launch:
  argv: [./${scriptName}]
${build}
  # Each name gives each node another free port.
  ports: [peer]
topology:
  nodes: [1, 2, 3]
${reuse}
# With partition, ktck cuts the links between the brokers, and those to ZooKeeper.
# With config, a case may give the brokers settings of Apache Kafka, such as the session timeout.
control: [restart, kill, pause, wipe, powerLoss, partition, config]
${clusterWaits}
claims:
  # Leave out internal if your brokers cannot form one cluster with those of Apache Kafka.
  profiles: [protocol, isr, internal]
`,
  scriptName,
  script: `${variables}
#   KTCK_ZOOKEEPER   host:port, at which it reaches ZooKeeper
#   KTCK_PORT_PEER   a free port for the other brokers
#   KTCK_ADVERTISED_PORT_PEER  the port that it must register for them: that of a proxy before KTCK_PORT_PEER
#   KTCK_PROPERTIES  the settings of the case, as lines of server.properties
cat > "$KTCK_DATA_DIR.properties" <<END
broker.id=$KTCK_NODE_ID
log.dirs=$KTCK_DATA_DIR
zookeeper.connect=$KTCK_ZOOKEEPER
listeners=PLAINTEXT://$KTCK_LISTEN,BROKERS://127.0.0.1:$KTCK_PORT_PEER
advertised.listeners=PLAINTEXT://$KTCK_LISTEN,BROKERS://127.0.0.1:$KTCK_ADVERTISED_PORT_PEER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT
inter.broker.listener.name=BROKERS
# A fault lasts until the timers of the nodes have expired, so short timers let a run test more faults.
zookeeper.session.timeout.ms=4000
replica.lag.time.max.ms=5000
controlled.shutdown.retry.backoff.ms=500
group.initial.rebalance.delay.ms=0
offsets.topic.num.partitions=3
transaction.state.log.num.partitions=3
log.initial.task.delay.ms=500
log.retention.check.interval.ms=500
log.cleaner.backoff.ms=500
$KTCK_PROPERTIES
END
# Replace the last line with your command, for example:
#   exec ./my-broker "$KTCK_DATA_DIR.properties"
exec "$KTCK_NODEJS" "$KTCK_CLI" reference "$KTCK_DATA_DIR.properties"
`,
  advice: `${advice}\n${timersAdvice}`,
};

export const sharedStorageStarter: Starter = {
  subjectFile: `${headOf('my-cluster')}
# Each cluster gets its own services, such as an object store and etcd. Replace this one with yours.
services:
  store:
    argv: [sh, -c, 'exec "$KTCK_NODEJS" "$KTCK_CLI" reference --port "$KTCK_PORT_CLIENT" --data "$KTCK_DATA_DIR"']
    # List kill only if the service keeps its data then.
    control: [pause, kill]
launch:
  argv: [./${scriptName}]
${build}
topology:
  nodes: [3]
  externalMetadata: true
  # A partition with one replica survives the loss of its leader.
  sharedStorage: true
  # Delete this line if Metadata lists each node as a broker.
  oneAddress: true
${reuse}
# With partition, ktck disturbs the connections of each node to the services.
control: [restart, kill, pause, partition]
`,
  scriptName,
  script: `${variables}
#   KTCK_SERVICE_STORE  host:port, at which this node reaches the service "store"
#
# Replace the rest of this file with your command, for example:
#   exec ./my-broker --id "$KTCK_NODE_ID" --listen "$KTCK_LISTEN" --store "$KTCK_SERVICE_STORE"
exec "$KTCK_NODEJS" -e '
  const [host, port] = process.env.KTCK_SERVICE_STORE.split(":");
  const forward = (client) => stream.pipeline(client, net.connect({ host, port, noDelay: true }), client, () => {});
  net.createServer({ noDelay: true }, forward).listen(process.env.KTCK_PORT_CLIENT, host);'
`,
  advice: `The nodes pass their requests to a reference broker until you put your command into ${scriptName}, and your services into the subject file.`,
};

export const exampleProxy = 'example-proxy.mjs';

export const proxyStarter: Starter = {
  subjectFile: `${headOf('my-proxy')}
# The three brokers behind the proxy: reference, or a release such as apache-kafka@4.3.1.
upstream: reference
launch:
  argv: [./start-proxy]
${build}
  ports: [broker1, broker2, broker3]
topology:
  # [1]: one process advertises all brokers. [3]: each of three processes advertises itself as one node.
  nodes: [1]
control: [restart, kill, pause, wipe]
`,
  scriptName: 'start-proxy',
  script: `#!/bin/sh
# Runs the proxy in the foreground. Its output goes into the report through a pipe: flush each line. ktck sets:
#   KTCK_UPSTREAM      the brokers 1 to 3 behind it: 127.0.0.1:18211,127.0.0.1:18212,...
#   KTCK_LISTEN        host:port, on which it accepts clients
#   KTCK_PORT_BROKER1  the first of three consecutive free ports, if it needs one for each broker
#   KTCK_DATA_DIR      a directory for its files, such as a configuration that this script writes
#
# Replace the rest of this file with your command, for example:
#   exec ./my-proxy --listen "$KTCK_LISTEN" --upstream "$KTCK_UPSTREAM"
exec "$KTCK_NODEJS" ${exampleProxy} "$KTCK_PORT_CLIENT" "$KTCK_PORT_BROKER1" "$KTCK_UPSTREAM"
`,
  advice: `They start ${exampleProxy} until you put your command into start-proxy.`,
};

/**
 * Requirements of ZooKeeper itself, as far as Kafka relies on it: a server that brokers use, and the client
 * in each broker.
 *
 * Shape   spliced by id into `spec/text/28-zookeeper.md`. The vectors in `spec/vectors/zookeeper` test them.
 * Units   a zxid is the number of a change; numbers in parentheses are error codes of ZooKeeper.
 */
import { area, must } from './define.ts';

const SERVER = 'zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/server';
const CLIENT = 'zookeeper@release-3.8.4:zookeeper-server/src/main/java/org/apache/zookeeper/ClientCnxn.java';
/** No request to a broker shows them. */
const ofZooKeeper = {
  profile: 'apache',
  applies: { modes: ['zk'], since: '2.8', until: '4.0' },
  seenBy: ['mechanism'],
} as const;

/** Append only: a number is never given twice. */
export const zkt = area('ZKT', {
  'ZKT-001': must({
    title: 'Every change has a higher zxid than those before it',
    text: `Each write that succeeds MUST get a zxid above those of all earlier writes. A znode MUST keep the zxid that
      created it (czxid), that of the last change of its data (mzxid), and that of the last change of the list of its
      children (pzxid).`,
    why: 'The czxid of its znode is the broker epoch, which distinguishes two registrations of a broker.',
    ...ofZooKeeper,
    harm: 'data',
    trigger: 'fault',
    source: [`${SERVER}/DataTree.java#createNode`, 'KIP-380'],
  }),
  'ZKT-002': must({
    title: 'A write can be conditional on a version',
    text: `The version of a znode MUST begin at 0 and rise by one with every change of its data. A setData or delete
      with a version other than −1 MUST fail with BadVersion (−103) if the znode has another one.`,
    why: 'Controllers and brokers change the state of a partition only if nobody else has changed it since they read it.',
    ...ofZooKeeper,
    harm: 'data',
    trigger: 'fault',
    source: [`${SERVER}/PrepRequestProcessor.java#checkAndIncVersion`],
  }),
  'ZKT-003': must({
    title: 'create and delete check the znode, its parent and its children',
    text: `A create MUST fail with NoNode (−101) if the parent does not exist, with NodeExists (−110) if the znode exists,
      and with NoChildrenForEphemerals (−108) if the parent is ephemeral. A delete MUST fail with NotEmpty (−111) while
      the znode has children.`,
    why: 'Of several brokers that create /controller, only one succeeds.',
    ...ofZooKeeper,
    harm: 'data',
    trigger: 'fault',
    source: [`${SERVER}/PrepRequestProcessor.java#pRequest2TxnCreate`],
  }),
  'ZKT-004': must({
    title: 'The number of a sequential znode is not used again',
    text: `The name of a sequential znode MUST end with ten digits: the number of children that its parent has had
      before, deleted ones included.`,
    why: 'Notifications of changed configurations and ISRs are sequential znodes. A reader remembers the last number.',
    ...ofZooKeeper,
    harm: 'other',
    trigger: 'fault',
    source: [`${SERVER}/PrepRequestProcessor.java#pRequest2TxnCreate`],
  }),
  'ZKT-005': must({
    title: 'A closed session loses its ephemeral znodes at once',
    text: `When a client closes its session, the server MUST delete the ephemeral znodes of the session before it answers,
      and no others.`,
    why: 'A broker that stops cleanly disappears from /brokers/ids without a delay.',
    ...ofZooKeeper,
    harm: 'client',
    trigger: 'fault',
    source: [`${SERVER}/DataTree.java#killSession`],
  }),
  'ZKT-006': must({
    title: 'A session without heartbeats expires',
    text: `If a server receives nothing from a client for the timeout of its session, it MUST end the session
      and delete its ephemeral znodes. It MUST answer the next connect request of this session with timeout
      0.`,
    why: 'This is how lost brokers and controllers are detected. The server decides, because the client may be paused.',
    ...ofZooKeeper,
    harm: 'client',
    trigger: 'fault',
    source: [`${SERVER}/SessionTrackerImpl.java`, `${SERVER}/ZooKeeperServer.java#finishSessionInit`],
  }),
  'ZKT-007': must({
    title: 'A session survives its connections',
    text: `A client that reconnects with the id and the password of its session, before the timeout expires, MUST get
      the same session with its ephemeral znodes.`,
    why: 'A short failure of the network must not cost a broker its leaderships.',
    ...ofZooKeeper,
    harm: 'client',
    trigger: 'fault',
    source: [`${SERVER}/ZooKeeperServer.java#reopenSession`],
  }),
  'ZKT-008': must({
    title: 'A watch fires once',
    text: `A server MUST report one change to each watch, and later changes only after the client has set another one.`,
    why: 'Clients read again after an event, and set the next watch with this read.',
    ...ofZooKeeper,
    harm: 'client',
    trigger: 'fault',
    source: [`${SERVER}/watch/WatchManager.java#triggerWatch`],
  }),
  'ZKT-009': must({
    title: 'exists and getData watch a znode, getChildren watches the list of its children',
    text: `A watch of exists or getData MUST fire when the znode is deleted or its data is changed, one of exists also
      when it is created. A watch of getChildren MUST fire when a child is created or deleted, or the znode itself is
      deleted.`,
    why: 'Brokers watch /controller, the controller also the lists of brokers and topics.',
    ...ofZooKeeper,
    harm: 'client',
    trigger: 'fault',
    source: [`${SERVER}/DataTree.java#createNode`, `${SERVER}/DataTree.java#deleteNode`],
  }),
  'ZKT-010': must({
    title: 'A watch event arrives before any response that shows the change',
    text: `A client MUST get the event of a watch before any response that shows the change.`,
    why: 'A controller that reads a new state without its event would attribute the event to another change.',
    ...ofZooKeeper,
    harm: 'client',
    trigger: 'fault',
    source: [`${SERVER}/FinalRequestProcessor.java#processRequest`],
  }),
  'ZKT-011': must({
    title: 'A client that reconnects gets the events that it has missed',
    text: `After a new connection of the same session, a client MUST send its watches with the last zxid that it has seen.
      The server MUST report at once each watched change since then, and set the other watches.`,
    why: 'Watches end with their connection. Without this a broker could miss that the controller has changed.',
    ...ofZooKeeper,
    harm: 'client',
    trigger: 'fault',
    source: [`${CLIENT}#primeConnection`, `${SERVER}/DataTree.java#setWatches`],
  }),
  'ZKT-012': must({
    title: 'A multi is atomic',
    text: `All operations of a multi MUST take effect with one zxid, or none of them if one fails. The
      response to a failed multi MUST have the error of the operation that failed, RuntimeInconsistency (−2)
      for those after it, and 0 for those before it.`,
    why: 'Every write of a controller checks /controller_epoch in the same multi, so a former controller cannot write.',
    ...ofZooKeeper,
    harm: 'data',
    trigger: 'fault',
    source: [`${SERVER}/PrepRequestProcessor.java#pRequest`, `${SERVER}/DataTree.java#processTxn`],
  }),
  'ZKT-013': must({
    title: 'Acknowledged writes and sessions survive a restart',
    text: `A server MUST store a write or a new session on disk before it answers. After a restart it MUST have all of
      them, and give each session its whole timeout again.`,
    why: 'Topics exist only in ZooKeeper. Sessions that ended with the server would take all brokers out of the cluster.',
    ...ofZooKeeper,
    harm: 'data',
    trigger: 'fault',
    source: [`${SERVER}/SyncRequestProcessor.java`, `${SERVER}/SessionTrackerImpl.java`],
  }),
  'ZKT-014': must({
    title: 'A malformed request changes nothing',
    text: `A frame with a negative size, or one above jute.maxbuffer, MUST close its connection. A request whose body
      cannot be read MUST get MarshallingError (−5), and the session MUST continue.`,
    why: 'One faulty client must not stop the cluster.',
    ...ofZooKeeper,
    harm: 'crash',
    trigger: 'fault',
    source: [`${SERVER}/NIOServerCnxn.java#readLength`, `${SERVER}/PrepRequestProcessor.java#pRequest`],
  }),
  'ZKT-015': must({
    title: 'A client that has seen later changes is not served',
    text: `A server MUST close the connection of a client whose last seen zxid is above its own.`,
    why: 'The server has lost data, or is a different server. The client would go back in time.',
    ...ofZooKeeper,
    harm: 'data',
    trigger: 'fault',
    source: [`${SERVER}/ZooKeeperServer.java#processConnectRequest`],
  }),
});

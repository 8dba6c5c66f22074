/**
 * Requirements of the request pipeline: one request at a time on a connection, a bounded queue,
 * and clients that disconnect, are idle or do not read.
 *
 * Shape   spliced by id into `spec/text/02-requests.md`. Numbers 004 and 005 went to purgatory:
 *         PURG-001 to PURG-004.
 * Units   times are milliseconds.
 */
import { area, must } from './define.ts';

const SOCKET_SERVER = 'kafka@4.3.1:core/src/main/scala/kafka/network/SocketServer.scala';
const REQUEST_CHANNEL = 'kafka@4.3.1:core/src/main/scala/kafka/network/RequestChannel.scala';
const SELECTOR = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/network/Selector.java';
const KAFKA_CHANNEL = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/network/KafkaChannel.java';
const bothModes = { modes: ['zk', 'kraft'], since: '2.8' } as const;

/** Append only: a number is never given twice. */
export const pipe = area('PIPE', {
  'PIPE-001': must({
    title: 'Requests of one connection are processed one after the other',
    text: `A broker MUST process the requests of one connection in the order of their arrival. The effects of a
      request MUST be visible to the next one, however many requests the client sends before it reads a
      response.`,
    why: `An idempotent producer has up to five requests in flight and numbers its batches. In a different order
      the sequence numbers would have gaps.`,
    designRule: 'The requests of one connection take effect in the order of their arrival.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${SOCKET_SERVER}#processCompletedReceives`, `${KAFKA_CHANNEL}#mute`],
  }),
  'PIPE-002': must({
    title: 'A waiting request does not occupy a request handler thread',
    text: `A request that waits for data or time, such as a Fetch with a long max_wait_ms, MUST NOT delay requests
      on other connections, whatever the number of waiting requests and handler threads.`,
    why: `A broker has eight handler threads and can have ten thousand consumers that wait for records.`,
    designRule:
      'A request that waits, for records or for replication, does not keep other connections from being served.',
    profile: 'protocol',
    harm: 'crash',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [
      'kafka@4.3.1:server-common/src/main/java/org/apache/kafka/server/purgatory/DelayedOperationPurgatory.java#tryCompleteElseWatch',
    ],
  }),
  'PIPE-003': must({
    title: 'With a full request queue the broker stops reading from connections',
    text: `When \`queued.max.requests\` requests are waiting for a handler thread, an Apache broker MUST stop
      reading from its connections until there is room. It MUST NOT drop a request, return an error for it or
      close the connection for that reason.`,
    why: 'TCP flow control slows down clients when the broker stops reading. An error would make them send the request again.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REQUEST_CHANNEL}#sendRequest`],
  }),
  'PIPE-006': must({
    title: 'Requests of a disconnected client are still processed',
    text: `When a client disconnects, the requests that the broker received from it MUST take effect and their
      responses MUST be dropped. A waiting request of that client MUST NOT affect anything that happens later.`,
    why: 'Clients can disconnect at any time, and records that were written stay written.',
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${SOCKET_SERVER}#processDisconnected`],
  }),
  'PIPE-007': must({
    title: 'An idle connection is closed, even while a request waits',
    text: `An Apache broker MUST close a connection on which nothing was read or written for
      \`connections.max.idle.ms\` (600,000 by default), even when it has not answered the last request yet. It MUST
      NOT close one earlier.`,
    why: 'Connections of clients that crashed without closing them would otherwise accumulate.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${SELECTOR}#maybeCloseOldestConnection`, 'KAFKA-12427'],
    observed: [
      '4.3.1: with 2,000 ms and a Fetch that waits 5,000 ms the connection closes after 2,100 ms, also when a second request was sent after 1,200 ms',
    ],
  }),
  'PIPE-008': must({
    title: 'A client that does not read its responses delays only itself',
    text: `When a client sends requests and does not read the responses, a broker MUST continue to serve other
      connections. When the client reads again, it MUST get all responses, complete and in order.`,
    why: `Clients stop reading for many ordinary reasons, such as a paused consumer, a debugger or a full disk.`,
    profile: 'protocol',
    harm: 'crash',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${SOCKET_SERVER}#processNewResponses`, `${KAFKA_CHANNEL}#write`],
  }),
  'PIPE-009': must({
    title: 'The connections of one IP address are limited',
    text: `An Apache broker MUST close a new connection without a response when its IP address already has
      \`max.connections.per.ip\` connections, or as many as \`max.connections.per.ip.overrides\` sets for this address.
      The other connections MUST stay open.`,
    why: 'One faulty client must not use up the connections of all others.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${SOCKET_SERVER}#ConnectionQuotas`],
    observed: [
      '4.3.1: the connection is accepted and closed; a lower limit does not close older connections',
    ],
  }),
  'PIPE-010': must({
    title: 'Above max.connections a new connection waits',
    text: `While \`max.connections\` connections are open, an Apache broker MUST NOT answer on a new connection, and
      MUST serve it after another one has closed. When the limit is lowered, the broker MUST close the connections
      that were idle longest until the limit holds.`,
    why: 'A client that waits in the TCP backlog does not keep reconnecting.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${SOCKET_SERVER}#ConnectionQuotas`, `${SOCKET_SERVER}#closeExcessConnections`, 'KIP-402'],
    observed: ['4.3.1: as stated'],
  }),
  'PIPE-011': must({
    title: 'A valid request gets a usable response',
    text: `A broker MUST answer each valid request of a version that it advertises, except a Produce with acks=0, with a
      response that can be decoded in that version and has an entry for each topic, partition or group that the
      request names. It MUST carry out such a request, unless another requirement allows it to return an error.`,
    why: 'A client learns nothing from silence, a closed connection or unreadable bytes. It retries until its own timeout, and then fails.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REQUEST_CHANNEL}#sendResponse`],
  }),
  'PIPE-012': must({
    title: 'Writes from several connections take effect one after the other',
    text: `Requests that arrive together on several connections and change the same partition, topic, group or counter of
      producer ids MUST have the results and the effect of some order in which they are carried out one by one.`,
    why: `Instances of an application start together and create the same topics, and a producer repeats a batch on a new
      connection while the first request is still in progress.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '4.0' },
    seenBy: ['wire'],
    source: [
      'kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/QuorumController.java#appendWriteEvent',
    ],
  }),
});

/**
 * Requirements of the wire protocol: frames, headers, field encodings, rejected requests.
 *
 * Shape   spliced by id into `spec/text/01-protocol.md`.
 * Units   lengths count bytes; a frame length excludes its own four bytes.
 */
import { area, must, should } from './define.ts';

const SOCKET_SERVER = 'kafka@4.3.1:core/src/main/scala/kafka/network/SocketServer.scala';
const REQUEST_CONTEXT =
  'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/requests/RequestContext.java';
const CLIENTS = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common';
const BYTE_UTILS = 'kafka@4.3.1:clients/src/main/java/org/apache/kafka/common/utils/ByteUtils.java';
const bothModes = { modes: ['zk', 'kraft'], since: '2.8' } as const;

/** Append only: a number is never given twice. */
export const wire = area('WIRE', {
  'WIRE-001': must({
    title: 'Every message is framed by its length',
    text: `A broker MUST read and write every message as a frame: a signed 32-bit big-endian length that does not
      include itself, then exactly that many bytes. How the transport splits the stream MUST NOT change any
      response.`,
    why: 'TCP is a stream of bytes. One read may return half a request or three of them.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/network/NetworkReceive.java#readFrom`],
    observed: [
      '4.3.1, 3.9.2: a request sent byte by byte, and two requests in one write, are answered as usual',
    ],
  }),
  'WIRE-002': must({
    title: 'A frame length out of range closes the connection',
    text: `For a frame length below zero or above \`socket.request.max.bytes\` (104,857,600 by default) a broker
      MUST close the connection without a response and MUST NOT wait for those bytes. A frame of exactly the
      limit MUST be read.`,
    why: `Four bytes that are not a length, such as the "GET " of an HTTP client, must not reserve a gigabyte of
      memory.`,
    profile: 'apache',
    harm: 'crash',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/network/NetworkReceive.java#readFrom`, 'KIP-72'],
    observed: ['4.3.1, 3.9.2, 2.8.2: -1, limit + 1 and "GET " close; exactly the limit stays open'],
  }),
  'WIRE-003': must({
    title: 'The request version determines the header version',
    text: `A broker MUST read request header version 2 (with tagged fields) for a flexible request version and
      version 1 for any other. In both, the client id MUST be read as a nullable string with a 16-bit length,
      never as a compact string.`,
    why: 'The header is read first. With one wrong byte here no modern client can connect.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/requests/RequestHeader.java#parse`, 'KIP-482'],
    observed: ['4.3.1: Metadata v9 with a compact client id, or without header tags, closes the connection'],
    ambiguity: 'AMB-WIRE-1',
  }),
  'WIRE-004': must({
    title: 'A response begins with the correlation id of its request',
    text: `A response MUST begin with the correlation id of its request. Tagged fields MUST follow it exactly when
      the request version is flexible, except that an ApiVersions response MUST have none in any version.`,
    why: `Clients match responses to requests by this number. ApiVersions is answered before the client knows
      which versions the broker supports, so its response header can never change.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/requests/RequestHeader.java#toResponseHeader`, 'KIP-511'],
  }),
  'WIRE-005': must({
    title: 'Responses on a connection come in the order of the requests',
    text: `On one connection a broker MUST send its responses in the order in which it received the requests.`,
    why: 'Clients keep a queue of requests in flight and match each response to the first of them.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${SOCKET_SERVER}#processCompletedReceives`, 'KAFKA-7639'],
  }),
  'WIRE-006': must({
    title: 'Apache Kafka closes the connection on a request it cannot parse',
    text: `For an unknown api key, an unsupported version of any API except ApiVersions, and a header or body that
      cannot be parsed, an Apache broker MUST close the connection without sending a byte.`,
    why: `The protocol has no generic error response. Without a known schema there is no field for an error code.`,
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${SOCKET_SERVER}#processException`, `${REQUEST_CONTEXT}#parseRequest`, 'KIP-896'],
    observed: [
      '4.3.1, 3.9.2, 2.8.2: api keys 999 and -1, Metadata v99 and v-1, and a truncated body close the connection',
    ],
  }),
  'WIRE-007': must({
    title: 'Unknown tagged fields are skipped',
    text: `In a flexible request a broker MUST skip every tagged field that it does not know by the size of that
      field, in the header, the body and nested structs, and MUST respond as if the field were absent.`,
    why: 'Newer clients use tagged fields to extend a request without a new version.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/Readable.java#readUnknownTaggedField`, 'KIP-482'],
  }),
  'WIRE-008': should({
    title: 'Every flexible struct ends with its tagged fields',
    text: `In a flexible request each struct, including nested ones, ends with a count of tagged fields, zero if
      there are none. A broker SHOULD reject a request without that count as malformed.`,
    why: 'A parser that assumes the missing byte reads all following fields from the wrong position.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/Message.java#read`, 'KIP-482'],
    observed: ['4.3.1: Metadata v9 without its last byte closes the connection'],
    ambiguity: 'AMB-WIRE-1',
  }),
  'WIRE-009': should({
    title: 'Bytes after the request body are ignored',
    text: 'A broker SHOULD ignore bytes that follow a complete body inside its frame.',
    why: 'Apache Kafka has always accepted them, and clients exist that send them.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/requests/AbstractRequest.java#doParseRequest`],
    observed: ['4.3.1, 3.9.2, 2.8.2: answered as usual'],
  }),
  'WIRE-010': must({
    title: 'Any client id is accepted',
    text: `A broker MUST accept a client id that is null, empty or short UTF-8 text. A client id of any length that the field can
      hold (32,767 bytes), or that is not valid UTF-8, MUST NOT affect requests on other connections.`,
    why: 'The client id is a free-form label for quotas and logs.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/requests/RequestHeader.java#parse`],
    observed: ['4.3.1, 3.9.2, 2.8.2: null is accepted; 4.3.1 replaces bytes that are not UTF-8'],
  }),
  'WIRE-011': must({
    title: 'Null and empty are different values',
    text: 'Where the schema allows both, a broker MUST distinguish null from empty.',
    why: 'In several APIs null means "all" and an empty list means "none".',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/Message.java#read`],
    observed: ['4.3.1: a null topic array closes in Metadata v0, CreateTopics, DeleteTopics and ListOffsets'],
  }),
  'WIRE-012': should({
    title: 'An unsigned varint has at most five bytes',
    text: `A broker SHOULD reject as malformed a request in which an unsigned varint continues after its fifth byte,
      or in which the size of a tagged field exceeds the rest of the frame.`,
    why: `Unterminated lengths, or lengths beyond the end of the frame, are a common cause of crashes in parsers.`,
    profile: 'protocol',
    harm: 'crash',
    trigger: 'invalid',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${BYTE_UTILS}#readUnsignedVarint`],
    observed: ['4.3.1, 3.9.2: close'],
    ambiguity: 'AMB-WIRE-1',
  }),
  'WIRE-013': must({
    title: 'A malformed request affects only its own connection',
    text: `Whatever is sent on one connection, a broker MUST continue to answer requests on other connections.`,
    why: 'A broker serves many independent clients. One faulty client must not interrupt the others.',
    profile: 'protocol',
    harm: 'crash',
    trigger: 'invalid',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${SOCKET_SERVER}#processException`],
  }),
  'WIRE-014': must({
    title: 'An incomplete frame keeps the connection open until it is idle for too long',
    text: `An Apache broker MUST keep a connection with an incomplete frame open until \`connections.max.idle.ms\`
      (600,000 by default) has passed without a byte, then close it. A frame that is completed before that
      MUST be answered.`,
    why: 'There is no other read timeout, so slow clients are not disconnected.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['wire', 'time'],
    source: [`${CLIENTS}/network/Selector.java#maybeCloseOldestConnection`],
  }),
  'WIRE-015': must({
    title: 'A request that cannot be served is rejected within a bounded time',
    text: `A broker MUST reject a request that it cannot serve (unknown api key, unsupported version, malformed
      header or body) within a bounded time, by closing the connection or by a response with an error. It MUST
      NOT leave the request unanswered on an open connection and MUST NOT process it as a different request.`,
    why: `A client can react to a closed connection and to an error. Without either it waits for its own timeout.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'invalid',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${SOCKET_SERVER}#processException`, 'KIP-896'],
    observed: ['4.3.1, 3.9.2, 2.8.2: close'],
    ambiguity: 'AMB-WIRE-1',
  }),
  'WIRE-016': should({
    title: 'An array length beyond the end of the frame is rejected',
    text: `A broker SHOULD reject as malformed an array whose element count exceeds the number of bytes left in the
      frame, and SHOULD NOT allocate memory for that count.`,
    why: `A frame of thirty bytes that claims two billion elements must not use more memory than a frame of thirty
      bytes.`,
    profile: 'protocol',
    harm: 'crash',
    trigger: 'invalid',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/Message.java#read`],
    observed: ['4.3.1, 3.9.2, 2.8.2: a count of 2,147,483,647 closes the connection'],
    ambiguity: 'AMB-WIRE-1',
  }),
  'WIRE-017': must({
    title: 'A broker listener does not serve controller APIs',
    text: `On a broker listener in KRaft mode an Apache broker MUST NOT advertise the APIs of controllers or of
      ZooKeeper mode (LeaderAndIsr, StopReplica, UpdateMetadata, ControlledShutdown, Vote, BeginQuorumEpoch,
      EndQuorumEpoch, AlterPartition, Envelope, BrokerRegistration, BrokerHeartbeat) and MUST close the
      connection when it receives one.`,
    why: 'Without an authorizer, any client could otherwise move partition leaders.',
    profile: 'apache',
    harm: 'other',
    trigger: 'fault',
    applies: { modes: ['kraft'], since: '3.3' },
    seenBy: ['wire'],
    source: [
      `${SOCKET_SERVER}#parseRequestHeader`,
      'kafka@4.3.1:server/src/main/java/org/apache/kafka/server/ApiVersionManager.java#isApiEnabled',
    ],
    observed: ['4.3.1 KRaft: keys 4, 6, 7, 52, 58 and 62 close'],
  }),
  'WIRE-018': should({
    title: 'A frame too short for a request header closes the connection',
    text: `A broker SHOULD NOT answer a frame that is too short to hold the api key, version and correlation id (8
      bytes), or whose client id reaches past the end of the frame. It SHOULD close the connection.`,
    why: 'Without a correlation id the client could not match a response.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${REQUEST_CONTEXT}#parseRequest`, `${CLIENTS}/requests/RequestHeader.java#parse`],
    observed: ['4.3.1, 3.9.2, 2.8.2: frames of 0, 1, 2, 4, 6 and 7 bytes close'],
  }),
  'WIRE-019': must({
    title: 'A message consists of the fields of its definition',
    text: `A message MUST consist of the fields that its definition lists for its version, in this order and without
      anything between them. A reader MUST skip tagged fields that it does not know; a writer MUST write tagged
      fields in ascending order and MUST leave out those that have their default value.`,
    why: 'Nothing in the bytes marks where a field begins.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: bothModes,
    seenBy: ['mechanism'],
    source: [`${CLIENTS}/protocol/Message.java`, 'KIP-482'],
  }),
  'WIRE-020': must({
    title: 'A UUID is written as 22 characters',
    text: `In text, for example as topic_id in partition.metadata, a UUID MUST be its 16 bytes in base64 with the URL-safe
      alphabet and without padding.`,
    why: 'Brokers and tools of all vendors read these files.',
    profile: 'disk',
    harm: 'other',
    trigger: 'fault',
    applies: bothModes,
    seenBy: ['mechanism'],
    source: [`${CLIENTS}/Uuid.java#toString`],
  }),
  'WIRE-021': should({
    title: 'In an error response, offsets and addresses are −1 or empty',
    text: `With an error, the high watermark in Fetch, the low watermark in DeleteRecords, and the node id and port in
      FindCoordinator SHOULD be −1, and the host SHOULD be empty. A Fetch with an unknown session or a wrong session
      epoch SHOULD get session id 0 and no partitions.`,
    why: 'These fields have no meaning after an error. A client that forgets to check the error code cannot use −1 by mistake.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${CLIENTS}/requests/FetchResponse.java#partitionResponse`],
    observed: ['4.3.1: as stated'],
  }),
  'WIRE-022': must({
    title: 'A string is UTF-8, and its length counts bytes',
    text: `A broker MUST read and write a string as UTF-8 with its length in bytes, and MUST return a string that it has stored
      with the same characters.`,
    why: 'A length that counts characters or UTF-16 units makes the rest of the response unreadable.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/types/Type.java#STRING`],
  }),
  'WIRE-023': must({
    title: 'A response has no tagged field of another version',
    text: `A response MUST NOT contain a tagged field that its definition lists only for other versions.`,
    why: `A client that knows the tag does not skip it. The Java client rejects the response.`,
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/Message.java#read`],
    observed: ['confluent-kafka 2.16 crashes on a Produce v9 response with current_leader'],
  }),
  'WIRE-024': must({
    title: 'Names with different bytes are different names',
    text: `A broker MUST NOT take two names as the same if their bytes differ, even if only in letter case, accents,
      punctuation or trailing spaces. This holds for topics, groups, members, instance ids, group protocols,
      transactional ids, client ids, users and the resources of ACLs. Refusing a name as invalid does not violate this rule.`,
    why: `Many databases and file systems compare names more loosely. Two applications then share records, offsets or
      permissions. Apache Kafka names directories after topics, so it needs a case-sensitive file system for this.`,
    profile: 'protocol',
    harm: 'data',
    trigger: 'fault',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${CLIENTS}/TopicPartition.java#equals`],
  }),
  'WIRE-025': should({
    title: 'Null is rejected where the schema does not allow it',
    text: `A broker SHOULD reject as malformed a request with null in a field whose schema does not allow it, and SHOULD
      NOT read it as empty.`,
    why: 'No correct client sends such a request. The refusal shows the author of a client its mistake.',
    profile: 'protocol',
    harm: 'other',
    trigger: 'invalid',
    applies: bothModes,
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/Message.java#read`],
    ambiguity: 'AMB-WIRE-1',
  }),
  'WIRE-026': must({
    title: 'A group id may have characters outside ASCII',
    text: `A broker MUST serve a group whose id has characters outside ASCII as it serves one with a plain id, also in a
      transaction and after a restart.`,
    why: 'Users name their groups in every language, and Apache Kafka restricts only the names of topics.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/types/Type.java#STRING`],
  }),
  'WIRE-027': must({
    title: 'A transactional id may have characters outside ASCII',
    text: `A broker MUST serve a producer whose transactional id has characters outside ASCII as it serves one with a
      plain id.`,
    why: 'Frameworks derive transactional ids from the names of applications, which users choose.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/types/Type.java#STRING`],
  }),
  'WIRE-028': must({
    title: 'A member of a group may have a client id outside ASCII',
    text: `A coordinator MUST serve a member of a classic group whose client id has characters outside ASCII as it serves one
      with a plain id.`,
    why: 'A coordinator stores the client id, and often makes the member id from it.',
    profile: 'protocol',
    harm: 'client',
    trigger: 'ordinary',
    applies: { modes: ['zk', 'kraft'], since: '2.8' },
    seenBy: ['wire'],
    source: [`${CLIENTS}/protocol/types/Type.java#STRING`],
  }),
});

/**
 * Mutants of chapter 27: each makes client and broker disagree on the partitions of a session, or gives a slot to the wrong one.
 */
import type { Mutant } from './define.ts';

const sessions = 'reference/partitions/fetch-sessions/fetch-sessions.ts';
const session = 'reference/partitions/fetch-sessions/fetch-session.ts';
const cache = 'reference/partitions/fetch-sessions/session-cache.ts';

export const fetchSessionMutants: readonly Mutant[] = [
  {
    id: 'FSN-001-a',
    requirement: 'FSN-001',
    file: sessions,
    from: 'session.epoch = nextEpoch(session.epoch);',
    to: 'session.epoch = nextEpoch(nextEpoch(session.epoch));',
    killedBy: 'fetch-sessions/changes-only',
    fundamental: 'no session survives its second request',
  },
  {
    id: 'FSN-002-a',
    requirement: 'FSN-002',
    file: sessions,
    from: 'if (session.epoch !== request.sessionEpoch)',
    to: 'if (session.epoch > request.sessionEpoch)',
    killedBy: 'fetch-sessions/wrong-epoch',
  },
  {
    id: 'FSN-003-a',
    requirement: 'FSN-003',
    file: sessions,
    from: 'if (session.epoch !== request.sessionEpoch) return errorCodes.INVALID_FETCH_SESSION_EPOCH;',
    to: `if (session.epoch !== request.sessionEpoch) {
      this.#cache.close(request.sessionId);
      return errorCodes.INVALID_FETCH_SESSION_EPOCH;
    }`,
    killedBy: 'fetch-sessions/wrong-epoch',
  },
  {
    id: 'FSN-004-a',
    requirement: 'FSN-004',
    file: session,
    from: 'return hasRecords || moved ||',
    to: 'return cached.highWatermark >= 0 || moved ||',
    killedBy: 'fetch-sessions/changes-only',
  },
  {
    id: 'FSN-005-a',
    requirement: 'FSN-005',
    file: session,
    from: 'cached.highWatermark !== highWatermark || cached.logStartOffset !== logStartOffset;',
    to: 'cached.highWatermark !== highWatermark;',
    killedBy: 'fetch-sessions/offsets-move',
  },
  {
    id: 'FSN-005-b',
    requirement: 'FSN-005',
    file: session,
    from: 'return hasRecords || moved ||',
    to: 'return hasRecords ||',
    killedBy: 'fetch-sessions/offsets-move',
  },
  {
    id: 'FSN-006-a',
    requirement: 'FSN-006',
    file: session,
    from: ' || result.errorCode !== 0 ||',
    to: ' ||',
    killedBy: 'fetch-sessions/errors-repeat',
  },
  {
    id: 'FSN-006-b',
    requirement: 'FSN-006',
    file: session,
    from: '    cached.highWatermark = highWatermark;\n    cached.logStartOffset = logStartOffset;',
    to: `    if (result.errorCode === 0 || cached.highWatermark < 0) {
      cached.highWatermark = Math.max(0, highWatermark);
      cached.logStartOffset = Math.max(0, logStartOffset);
    }`,
    killedBy: 'fetch-sessions/errors-repeat',
  },
  {
    id: 'FSN-007-a',
    requirement: 'FSN-007',
    file: session,
    from: 'else cached.asked = named(asked, cached.asked.topic);',
    to: 'else cached.asked = { ...asked, currentLeaderEpoch: cached.asked.currentLeaderEpoch };',
    killedBy: 'fetch-sessions/remembered',
  },
  {
    id: 'FSN-008-a',
    requirement: 'FSN-008',
    file: session,
    from: 'for (const key of forgotten) this.#partitions.delete(key);',
    to: '',
    killedBy: 'fetch-sessions/forgotten',
  },
  {
    id: 'FSN-009-a',
    requirement: 'FSN-009',
    file: 'reference/partitions/apis/fetch.ts',
    from: 'const session = sessions.begin(body, params, now.monotonicMs);',
    to: `const other = body.sessionEpoch > 0 && request.connection !== (sessions as { first?: number }).first;
    if (body.sessionEpoch === 0) (sessions as { first?: number }).first = request.connection;
    const session = other ? 70 : sessions.begin(body, params, now.monotonicMs);`,
    killedBy: 'fetch-sessions/other-connection',
  },
  {
    id: 'FSN-010-a',
    requirement: 'FSN-010',
    file: sessions,
    from: 'this.#cache.close(sessionId);',
    to: 'if (sessionEpoch === FINAL_EPOCH) this.#cache.close(sessionId);',
    killedBy: 'fetch-sessions/closed-by-epoch',
  },
  {
    id: 'FSN-011-a',
    requirement: 'FSN-011',
    file: sessions,
    from: 'if (session.size === 0) {',
    to: 'if (session.size < 0) {',
    killedBy: 'fetch-sessions/everything-forgotten',
  },
  {
    id: 'FSN-012-a',
    requirement: 'FSN-012',
    file: sessions,
    from: 'if (session.origin.usesTopicIds !== byId)',
    to: 'if (session.origin.usesTopicIds && !byId)',
    killedBy: 'fetch-sessions/names-and-ids',
  },
  {
    id: 'FSN-013-a',
    requirement: 'FSN-013',
    file: session,
    from: `    for (const { target, highWatermark, logStartOffset } of results)
      this`,
    to: `    for (const { target, highWatermark, logStartOffset, errorCode } of results)
      if (errorCode !== 3) this`,
    killedBy: 'fetch-sessions/topic-created-later',
  },
  {
    id: 'FSN-014-a',
    requirement: 'FSN-014',
    file: sessions,
    from: 'if (session.epoch === epoch)',
    to: 'if (session.epoch >= epoch)',
    killedBy: 'fetch-sessions/continued-while-waiting',
  },
  {
    id: 'FSN-015-a',
    requirement: 'FSN-015',
    file: cache,
    from: 'if (this.#sessions.size >= this.#slots &&',
    to: 'if (this.#sessions.size > this.#slots &&',
    killedBy: 'fetch-sessions/slots',
  },
  {
    id: 'FSN-016-a',
    requirement: 'FSN-016',
    file: cache,
    from: 'now - oldest.lastUsedMs > EVICTION_MS;',
    to: 'now - oldest.origin.createdMs > EVICTION_MS;',
    killedBy: 'fetch-sessions/replaced',
  },
  {
    id: 'FSN-017-a',
    requirement: 'FSN-017',
    file: cache,
    from: 'session.lastUsedMs - createdMs > EVICTION_MS ||',
    to: 'session.lastUsedMs < createdMs ||',
    killedBy: 'fetch-sessions/replaced',
  },
  {
    id: 'FSN-018-a',
    requirement: 'FSN-018',
    file: cache,
    from: ' || (byReplica && !privileged);',
    to: ';',
    killedBy: 'fetch-sessions/slots',
  },
  {
    id: 'FSN-019-a',
    requirement: 'FSN-019',
    file: session,
    from: `      this.#partitions.delete(key);
      this.#partitions.set(key, cached);`,
    to: '',
    killedBy: 'fetch-sessions/busy-partition-last',
  },
  {
    id: 'FSN-022-a',
    requirement: 'FSN-022',
    file: 'reference/partitions/fetch/read-partition.ts',
    from: 'log.topicId !== undefined && log.topicId !== topicId',
    to: 'log.topicId === undefined',
    killedBy: 'fetch-sessions/topic-deleted',
  },
  {
    id: 'FSN-023-a',
    requirement: 'FSN-023',
    file: 'reference/partitions/fetch-sessions/fetch-session.ts',
    from: 'if (topic === undefined) cached.asked = named(cached.asked, topicName(topicId));',
    to: 'if (this.origin.usesTopicIds) cached.asked = { ...cached.asked, topic: topicName(topicId) };',
    killedBy: 'fetch-sessions/topic-deleted',
  },
  {
    id: 'FSN-024-a',
    requirement: 'FSN-024',
    file: 'reference/partitions/fetch-sessions/fetch-sessions.ts',
    from: 'if (session.epoch !== request.sessionEpoch)',
    to: `if (session.epoch !== request.sessionEpoch) session.update(listed, []);
    if (session.epoch !== request.sessionEpoch)`,
    killedBy: 'fetch-sessions/refusals-change-nothing',
  },
  {
    id: 'FSN-007-b',
    requirement: 'FSN-007',
    file: 'reference/partitions/fetch-sessions/fetch-session.ts',
    from: '{ asked: asAsked(target), highWatermark, logStartOffset });',
    to: 'Object.assign(((FetchSession as never)[target.key] ??= {}), { asked: asAsked(target), highWatermark, logStartOffset }));',
    killedBy: 'fetch-sessions/two-sessions',
  },
  {
    id: 'FSN-006-c',
    requirement: 'FSN-006',
    file: 'reference/partitions/fetch-sessions/fetch-session.ts',
    from: '    if (cached === undefined) return false;',
    to: '    if (cached === undefined || result.errorCode === 6) return false;',
    killedBy: 'fetch-sessions/leader-moves',
  },
  {
    id: 'FSN-025-a',
    requirement: 'FSN-025',
    file: 'reference/partitions/fetch-sessions/session-cache.ts',
    from: 'this.#slots = slots - (slots % CACHES_IN_APACHE_KAFKA);',
    to: 'this.#slots = slots - 1;',
    killedBy: 'fetch-sessions/slots',
  },
  {
    id: 'FET-021-c',
    requirement: 'FET-021',
    file: 'reference/partitions/apis/fetch.ts',
    from: 'new DelayedFetch(replicas, params, known, deadline, answer, found).watch(now);',
    to: `const waiting = new DelayedFetch(replicas, params, known, deadline, answer, found);
    if (body.topics.length > 0) waiting.watch(now);
    else replicas.fetches.tryCompleteElseWatch(waiting, ['none'], now);`,
    killedBy: 'fetch-sessions/waits-for-unlisted',
  },
  {
    id: 'FSN-021-a',
    requirement: 'FSN-021',
    file: 'reference/partitions/apis/fetch.ts',
    from: "const drawId = () => 1 + random.draw('fetch-sessions', SESSION_IDS);",
    to: `let lastId = 0;
  const drawId = () => ++lastId;`,
    killedBy: 'fetch-sessions/after-a-restart',
  },
];

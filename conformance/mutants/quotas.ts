/** Mutants of quotas: what counts, who is throttled and for how long, and the APIs that set and describe quotas. */
import type { Mutant } from './define.ts';

const rules = 'reference/security/quotas';
const clients = `${rules}/client-quotas.ts`;
const precedence = `${rules}/precedence.ts`;
const mutations = `${rules}/mutation-quotas.ts`;
const connections = `${rules}/connection-rates.ts`;
const alterations = `${rules}/alterations.ts`;
const describing = `${rules}/describe-quotas.ts`;
const throttling = 'reference/network/requests/throttling.ts';
const sockets = 'reference/network/requests/socket-server.ts';
const fetch = 'reference/partitions/apis/fetch.ts';
const sessions = 'reference/partitions/fetch-sessions/fetch-sessions.ts';
const controller = 'reference/cluster/controller/alter-quotas.ts';

export const quotasMutants: readonly Mutant[] = [
  {
    id: 'QTA-001-a',
    requirement: 'QTA-001',
    file: throttling,
    from: 'const forBytes = quotas.produced(request, request.frame.length, now);',
    to: 'const forBytes = 0;',
    killedBy: 'quotas/produce',
  },
  {
    id: 'QTA-002-a',
    requirement: 'QTA-002',
    file: sockets,
    from: 'connection.throttleMs = throttleMs;',
    to:
      'connection.throttleMs = 0;\n' +
      '    if (throttleMs > 0) {\n' +
      "      connection.move('answer');\n" +
      '      this.#throttled.add(connection, () => ({ waitMs: throttleMs, isRefused: false }));\n' +
      '      connection.move = () => {\n' +
      "        Reflect.deleteProperty(connection, 'move');\n" +
      '        this.#options.network.send(connection.id, parts);\n' +
      '      };\n' +
      '      return;\n' +
      '    }',
    killedBy: 'quotas/early-response',
  },
  {
    id: 'QTA-003-a',
    requirement: 'QTA-003',
    file: sockets,
    from: 'connection.throttleMs = throttleMs;',
    to: '',
    killedBy: 'quotas/muting',
  },
  {
    id: 'QTA-004-a',
    requirement: 'QTA-004',
    file: throttling,
    from: 'respond.nothing(throttleMs)',
    to: 'respond.nothing()',
    killedBy: 'quotas/muting',
  },
  {
    id: 'QTA-005-a',
    requirement: 'QTA-005',
    file: `${rules}/sampled-rate.ts`,
    from: 'Math.max(0, count - 1 - Math.floor',
    to: 'Math.max(0, count - Math.floor',
    killedBy: 'quotas/throttle-time',
  },
  {
    id: 'QTA-006-a',
    requirement: 'QTA-006',
    file: clients,
    from: '`, monotonicMs); // QTA-006',
    to: "` + Reflect.get(client, 'connection'), monotonicMs);",
    killedBy: 'quotas/produce',
  },
  {
    id: 'QTA-006-b',
    requirement: 'QTA-006',
    file: clients,
    from: '`, monotonicMs); // QTA-006',
    to: '`.slice(0, key.length), monotonicMs);',
    killedBy: 'quotas/produce',
  },
  {
    id: 'QTA-007-a',
    requirement: 'QTA-007',
    file: sockets,
    from: '() => ({ waitMs, isRefused: false })',
    to: '() => ({ waitMs: 2 * waitMs, isRefused: false })',
    killedBy: 'quotas/waited',
  },
  {
    id: 'QTA-008-a',
    requirement: 'QTA-008',
    file: clients,
    from: 'Math.max(forBytes, this.handled(client, responseBytes, now))',
    to: 'this.handled(client, responseBytes, now)',
    killedBy: 'quotas/fetch',
  },
  {
    id: 'QTA-009-a',
    requirement: 'QTA-009',
    file: sessions,
    from: 'return { asked, answer, throttled: withoutResults };',
    to: 'return { asked, answer, throttled: () => answer([]) };',
    killedBy: 'quotas/fetch',
  },
  {
    id: 'QTA-010-a',
    requirement: 'QTA-010',
    file: fetch,
    from: 'releaseAll(done);',
    to: 'session.answer(done.results);\n        releaseAll(done);',
    killedBy: 'quotas/fetch-session',
  },
  {
    id: 'QTA-011-a',
    requirement: 'QTA-011',
    file: fetch,
    from: 'limitedTo(wanted, quotas.mostFetchedBytes(request))',
    to: 'wanted',
    killedBy: 'quotas/fetch',
  },
  {
    id: 'QTA-012-a',
    requirement: 'QTA-012',
    file: precedence,
    from: "  ['absent', 'name'],\n  ['absent', 'default'],",
    to: "  ['absent', 'default'],\n  ['absent', 'name'],",
    killedBy: 'quotas/defaults',
  },
  {
    id: 'QTA-013-a',
    requirement: 'QTA-013',
    file: precedence,
    from: "  ['name', 'absent'],\n  ['default', 'name'],",
    to: "  ['default', 'name'],\n  ['name', 'absent'],",
    killedBy: 'quotas/users',
  },
  {
    id: 'QTA-014-a',
    requirement: 'QTA-014',
    file: precedence,
    from: "ofClientId === 'absent' ? '' : partKey(CLIENT_ID, clientId)",
    to: 'part(CLIENT_ID, ofClientId, clientId)',
    killedBy: 'quotas/defaults',
  },
  {
    id: 'QTA-014-b',
    requirement: 'QTA-014',
    file: precedence,
    from: "ofClientId === 'absent' ? '' : partKey(CLIENT_ID, clientId)",
    to: 'partKey(CLIENT_ID, clientId)',
    killedBy: 'quotas/users',
  },
  {
    id: 'QTA-015-a',
    requirement: 'QTA-015',
    file: clients,
    from: '(REQUEST_MS + requestBytes / BYTES_PER_MS) / 10',
    to: '0',
    killedBy: 'quotas/request-time',
  },
  {
    id: 'QTA-016-a',
    requirement: 'QTA-016',
    file: clients,
    from: 'percentSeconds, now), this.#windows.sizeMs)',
    to: 'percentSeconds, now), Infinity)',
    killedBy: 'quotas/request-time',
  },
  {
    id: 'QTA-017-a',
    requirement: 'QTA-017',
    file: mutations,
    from: 'if (quota.throttleTimeMs > 0) return false;',
    to: '',
    killedBy: 'quotas/refused-topic',
  },
  {
    id: 'QTA-017-b',
    requirement: 'QTA-017',
    file: 'reference/cluster/zk-controller/topic-commands.ts',
    from: 'if (exceeded !== undefined) return exceeded.errorCode;',
    to: '',
    killedBy: 'quotas/mutations',
    mode: 'zk',
  },
  {
    id: 'QTA-018-a',
    requirement: 'QTA-018',
    file: mutations,
    from: 'apiVersion >= firstStrictVersion;',
    to: 'apiVersion >= firstStrictVersion - 1;',
    killedBy: 'quotas/mutations',
  },
  {
    id: 'QTA-019-a',
    requirement: 'QTA-019',
    file: 'reference/cluster/controller/delete-topics.ts',
    from: 'quotaFault(quota, topic.partitions.size)',
    to: 'quotaFault(quota, 1)',
    killedBy: 'quotas/mutations',
  },
  {
    id: 'QTA-020-a',
    requirement: 'QTA-020',
    file: mutations,
    from: 'if (quota.throttleTimeMs > 0) return false;',
    to:
      'if (quota.throttleTimeMs > 0) {\n' +
      '          bucket.take(partitions, limit, monotonicMs);\n' +
      '          return false;\n' +
      '        }',
    killedBy: 'quotas/refused-topic',
  },
  {
    id: 'QTA-021-a',
    requirement: 'QTA-021',
    file: connections,
    from: 'waitMs: refusedForMs, isRefused: true',
    to: 'waitMs: refusedForMs, isRefused: false',
    killedBy: 'quotas/address-rate',
  },
  {
    id: 'QTA-022-a',
    requirement: 'QTA-022',
    file: connections,
    from: 'acceptedMs + Math.max(0, ...waits);',
    to: 'acceptedMs;',
    killedBy: 'quotas/connection-rate',
  },
  {
    id: 'QTA-022-b',
    requirement: 'QTA-022',
    file: connections,
    from: 'waitMs: servedMs - monotonicMs, isRefused: false',
    to: 'waitMs: 0, isRefused: servedMs > monotonicMs',
    killedBy: 'quotas/connection-rate',
  },
  {
    id: 'QTA-023-a',
    requirement: 'QTA-023',
    file: describing,
    from: '({ key, value })',
    to: '({ key, value: Math.fround(value) })',
    killedBy: 'quotas/alter',
  },
  {
    id: 'QTA-024-a',
    requirement: 'QTA-024',
    file: `${rules}/quota-table.ts`,
    from: 'if (remove) values.delete(key);',
    to: 'if (remove) values.clear();',
    killedBy: 'quotas/alter',
  },
  {
    id: 'QTA-025-a',
    requirement: 'QTA-025',
    file: controller,
    from: 'validateOnly ? [] : records',
    to: 'records',
    killedBy: 'quotas/alter',
  },
  {
    id: 'QTA-026-a',
    requirement: 'QTA-026',
    file: alterations,
    from: 'if (!keysOf(entity).includes(key))',
    to: 'if (false)',
    killedBy: 'quotas/invalid-entries',
  },
  {
    id: 'QTA-027-a',
    requirement: 'QTA-027',
    file: alterations,
    from: 'if (!(value > 0))',
    to: 'if (!(value >= 0))',
    killedBy: 'quotas/invalid-values',
  },
  {
    id: 'QTA-028-a',
    requirement: 'QTA-028',
    file: describing,
    from: 'matchType === ANY_NAME ? name !== undefined',
    to: 'matchType !== EXACT_NAME ? name !== undefined',
    killedBy: 'quotas/filters',
  },
  {
    id: 'QTA-029-a',
    requirement: 'QTA-029',
    file: describing,
    from: 'if (strict && entity.length !== components.length) return false;',
    to: '',
    killedBy: 'quotas/filters',
  },
  {
    id: 'QTA-030-a',
    requirement: 'QTA-030',
    file: describing,
    from: '  entries: null,',
    to: '  entries: [],',
    killedBy: 'quotas/invalid-filters',
  },
  {
    id: 'QTA-031-a',
    requirement: 'QTA-031',
    file: 'reference/node/zookeeper/stored-settings.ts',
    from: '    const quotas = decodeQuotas({ type, name }, settings);',
    to: '    const quotas = image.topics.size === 0 ? undefined : decodeQuotas({ type, name }, settings);',
    killedBy: 'quotas/restart',
    mode: 'zk',
  },
  {
    id: 'QTA-032-a',
    requirement: 'QTA-032',
    file: 'reference/zookeeper/znodes/entity-names.ts',
    from: "/[!'()*~]/g",
    to: "/[!'()~]/g",
    killedBy: 'quotas/znodes',
    mode: 'zk',
    release: '3.9.2',
  },
  {
    id: 'QTA-033-a',
    requirement: 'QTA-033',
    file: 'reference/cluster/migration/read-cluster.ts',
    from: '...(yield* readQuotaRecords()),',
    to: '',
    killedBy: 'quotas/migration',
    mode: 'zk',
    release: '3.9.2',
  },
  {
    id: 'QTA-033-b',
    requirement: 'QTA-033',
    file: 'reference/cluster/migration/migration-driver.ts',
    from: 'quotas: delta.changedQuotas,',
    to: 'quotas: [],',
    killedBy: 'quotas/migration',
    mode: 'zk',
    release: '3.9.2',
  },
  {
    id: 'QTA-034-a',
    requirement: 'QTA-034',
    file: controller,
    from: 'changes.filter(isNew)',
    to: 'changes.filter((change) => isNew(change) && !change.remove)',
    killedBy: 'quotas/produce',
  },
  {
    id: 'QTA-035-a',
    requirement: 'QTA-035',
    file: fetch,
    from: '!quotas.isEmpty && !isFollower(wanted);',
    to: '!quotas.isEmpty;',
    killedBy: 'quotas/followers',
  },
];

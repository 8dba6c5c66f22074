/**
 * The fields of all responses that the reference serves: as broker and as controller, in both releases and
 * both modes.
 */
import { openSimulated } from '../../../adapters/reference/reference-adapter.ts';
import { perform } from '../../../conformance/driver/subject/perform.ts';
import { apiNameOf } from '../../../conformance/driver/subject/ranges.ts';
import { decodeResponse, encodeRequest } from '../../../conformance/wire/request.ts';
import { type Field, messageOf } from '../../../conformance/wire/schema.ts';
import { newestRelease } from '../../../spec/protocol/releases.ts';

const clusters = [
  { release: newestRelease, mode: 'kraft' },
  { release: '3.9.2', mode: 'kraft' },
  { release: '3.9.2', mode: 'zk' },
];

interface Announced {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

/**
 * Names such as `Fetch.responses.partitions.highWatermark`, sorted. A list is a field; a single struct is
 * only its fields.
 */
export async function servedFields(): Promise<string[]> {
  const names = new Set<string>();
  for (const cluster of clusters) {
    for (const { apiKey, minVersion, maxVersion } of await announcedBy(cluster)) {
      const api = apiNameOf(apiKey)!;
      for (let version = minVersion; version <= maxVersion; version++)
        for (const name of namesOf(messageOf(`${api}Response`).fields, api, version)) names.add(name);
    }
  }
  return [...names].sort();
}

function namesOf(fields: readonly Field[], path: string, version: number): string[] {
  return fields
    .filter(({ inVersion }) => inVersion(version))
    .flatMap(({ key, fields: inner, isArray }) => [
      ...(inner === undefined || isArray ? [`${path}.${key}`] : []),
      ...namesOf(inner ?? [], `${path}.${key}`, version),
    ]);
}

async function announcedBy(cluster: (typeof clusters)[number]): Promise<Announced[]> {
  const subject = await openSimulated(cluster);
  const size = cluster.mode === 'zk' ? {} : { controllers: 1 };
  const { nodes, controllers = [] } = await perform(subject, 'cluster.start', { config: {}, ...size });
  const payload = encodeRequest('ApiVersions', 0, {}, { correlationId: 1, clientId: 'ktck' });
  const bytes = Uint8Array.from([0, 0, 0, payload.length, ...payload]).toBase64();
  const announced: Announced[] = [];
  for (const node of [nodes[0]!.id, ...controllers]) {
    const { connection } = await perform(subject, 'wire.open', { node });
    await perform(subject, 'wire.send', { connection, bytes });
    const answer = await perform(subject, 'wire.receive', { connection, timeoutMs: 5_000 });
    const { body } = decodeResponse(
      'ApiVersions',
      0,
      Uint8Array.fromBase64((answer as { frame: string }).frame),
    );
    announced.push(...(body.apiKeys as unknown as Announced[]));
  }
  return announced;
}

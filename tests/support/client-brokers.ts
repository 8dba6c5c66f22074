/**
 * Starts brokers for the client scripts: the reference broker and Apache Kafka as separate processes.
 *
 * Shape   `withBroker(address, work)` opens a subject, starts a cluster, runs `work` and stops everything;
 *         `compareResults` returns the differences between two brokers.
 * Errors  `SubjectUnavailable` if a toolchain is missing; a failed operation throws with its message.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apacheKafkaAdapter } from '../../adapters/apache-kafka/apache-kafka-adapter.ts';
import { referenceProcessAdapter } from '../../adapters/reference/reference-process-adapter.ts';
import type { NodeAddress, OperationName, Operations } from '../../conformance/driver/subject/operations.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { type ClientResult, type ClientSubject, firstDifference } from '../real-clients/script.ts';

const adapters = [referenceProcessAdapter, apacheKafkaAdapter];

/** Performs an operation that must succeed. */
export async function done<Name extends OperationName>(
  subject: Subject,
  name: Name,
  args: Operations[Name]['args'],
): Promise<Operations[Name]['ok']> {
  const answer = await subject.call(name, args);
  if ('ok' in answer) return answer.ok;
  throw new Error(`${subject.name}: ${name}: ${JSON.stringify(answer)}`);
}

/**
 * Runs `work` on a fresh broker: `reference-process`, of a release where one is named, or
 * `apache-kafka@<release>`.
 */
export async function withBroker<Result>(
  address: string,
  work: (subject: ClientSubject) => Promise<Result>,
  release?: string,
  config: Readonly<Record<string, string>> = {},
): Promise<Result> {
  return await withCluster(address, { nodes: 1, release, config }, async (subject, [node]) => {
    const { id, host, port } = node!;
    return await work({
      name: subject.name,
      bootstrap: `${host}:${port}`,
      restart: async () => {
        await done(subject, 'node.stop', { node: id, how: 'clean' });
        await done(subject, 'node.start', { node: id });
      },
    });
  });
}

export interface ClusterShape {
  readonly nodes: number;
  readonly release?: string | undefined;
  readonly config?: Readonly<Record<string, string>>;
}

/** The same with several brokers. */
export async function withCluster<Result>(
  address: string,
  { nodes: count, release, config }: ClusterShape,
  work: (subject: Subject, nodes: readonly NodeAddress[]) => Promise<Result>,
): Promise<Result> {
  const workDirectory = mkdtempSync(join(tmpdir(), 'ktck-clients-'));
  const adapter = adapters.find(({ scheme }) => address.split(/[@?]/)[0] === scheme)!;
  const progress = (line: string): void => void process.stderr.write(`${line}\n`);
  const subject = await adapter.open(address, { seed: 1, release, allowRemote: [], workDirectory, progress });
  try {
    const { nodes } = await done(subject, 'cluster.start', {
      config: { 'auto.create.topics.enable': 'false', ...config },
      nodes: count,
    });
    return await work(subject, nodes);
  } finally {
    await subject.stop();
    rmSync(workDirectory, { recursive: true, force: true });
  }
}

/** The differences between the records and responses that a client got from two brokers. */
export function compareResults(left: ClientResult, right: ClientResult): string | undefined {
  return (
    firstDifference(left.stored, right.stored, 'stored') ??
    firstDifference(left.answers, right.answers, 'answers')
  );
}

/** The number of records in a result. */
export const recordsOf = (result: ClientResult): number =>
  Object.values(result.stored).reduce((sum, records) => sum + records.length, 0);

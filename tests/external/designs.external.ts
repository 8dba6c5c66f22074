/** The Java client and librdkafka work on each design that the profile `protocol` has to permit. */
import { withLimitedListeners } from '../../adapters/reference/limited-listeners.ts';
import type { NodeAddress } from '../../conformance/driver/subject/operations.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { designs } from '../../conformance/mutants/messages/designs.ts';
import { startCluster } from '../../conformance/runner/execution/cluster-host.ts';
import { knownClients } from '../../conformance/testkit/emulated-clients/clients.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { at } from '../real-clients/features/generated-brokers.ts';
import { tryAt } from '../real-clients/features/real-clients.ts';
import { withSubject } from '../real-clients/features/young-brokers.ts';
import { announcingOthers } from '../support/announcing-others.ts';
import { conclude } from '../support/external-session.ts';

/** Merging would undo splitting, so the designs are on two clusters. */
const first = ['design:merged-batches', 'design:forwarding', 'design:no-fetch-sessions'];
const clusters = [first, Object.keys(designs).filter((name) => !first.includes(name))];

async function failuresOn(inner: Subject, names: readonly string[]): Promise<string[]> {
  const nodes: NodeAddress[] = [];
  const limitations = names.map((name) => designs[name]!);
  if (limitations.some(({ forwards }) => forwards)) limitations.push(announcingOthers(nodes));
  const subject = withLimitedListeners(inner, limitations, 3);
  const failures: string[] = [];
  try {
    const session = await startCluster(subject, { config: {}, brokers: 3, release: newestRelease });
    nodes.push(...session.nodes);
    const server = `${nodes[0]!.host}:${nodes[0]!.port}`;
    for (const facts of knownClients.slice(0, 2))
      for (const feature of ['groups', 'transactions', 'admin'] as const) {
        const failure = await tryAt(session, facts, feature, server);
        if (failure) failures.push(`${facts.name}, ${feature} on ${names}: ${failure}`);
      }
  } finally {
    await subject.stop();
  }
  return failures;
}

await conclude(async () => {
  const failures: string[] = [];
  for (const names of clusters)
    failures.push(...(await withSubject(at('reference-process'), (inner) => failuresOn(inner, names))));
  if (failures.length > 0) throw new Error(failures.join('; '));
  return `groups, transactions and topic administration of both clients work on ${clusters.flat().length} designs`;
});

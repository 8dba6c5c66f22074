/** Tries topic settings, at the creation of a topic and as a change of one. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import { changeConfigs, SET, TOPIC } from '../../testkit/admin/configs.ts';
import type { Configs } from '../../testkit/tiered/tier.ts';

export type Trial = readonly [configs: Configs, error: 'NONE' | 'INVALID_CONFIG'];

/**
 * Expects the error of each trial. Nothing is changed; `topic` is an existing one that has none of these
 * settings.
 */
export async function expectTrials(
  { client, expect, topicName, eachExample }: CaseContext,
  id: RequirementId,
  topic: string,
  trials: readonly Trial[],
): Promise<void> {
  await eachExample(trials, async ([settings, error]) => {
    const entries = Object.entries(settings);
    const text = entries.map(([name, value]) => `${name}=${value}`).join(', ');
    const configs = entries.map(([name, value]) => ({ name, value }));
    const created = await client.call('CreateTopics', client.version('CreateTopics', 4), {
      topics: [{ name: topicName('new'), numPartitions: 1, replicationFactor: 1, assignments: [], configs }],
      timeoutMs: 30_000,
      validateOnly: true,
    });
    expect(id, created.topics[0]?.errorCode, `CreateTopics with ${text}`).isError(error);
    const changes = entries.map(([name, value]) => [name, SET, value] as const);
    const [changed] = await changeConfigs(client, [[TOPIC, topic, changes]], { validateOnly: true });
    expect(id, changed, `IncrementalAlterConfigs with ${text}`).isError(error);
  });
}

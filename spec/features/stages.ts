/**
 * The stages of the guide "Build a broker". Features that no stage has are optional, and can follow in any
 * order.
 */
import type { FeatureId } from './index.ts';

export interface Stage {
  readonly title: string;
  readonly features: readonly FeatureId[];
}

export const stages: readonly Stage[] = [
  { title: 'Answer a client', features: ['protocol'] },
  { title: 'Write and read records', features: ['records', 'requests', 'indexing'] },
  { title: 'Manage topics', features: ['topics', 'configuration'] },
  { title: 'Survive a restart', features: ['durability'] },
  { title: 'Coordinate consumers', features: ['committed-offsets', 'groups'] },
  { title: 'Recognise retries', features: ['idempotence'] },
  { title: 'Delete old records', features: ['retention', 'compaction'] },
  { title: 'Commit transactions', features: ['transactions'] },
  { title: 'Replicate', features: ['membership', 'replication'] },
];

export const selectFlags = (stage: Stage): string => stage.features.map((id) => `--select ${id}`).join(' ');

/** What `ktck doctor` and `ktck run` say about the stage at which a broker is. */
export const nextStageText = (stage: Stage, tasks: readonly string[]): string =>
  `The next stage in the guide "Build a broker" is ${stages.indexOf(stage) + 1}, "${stage.title}": ${tasks.join('; ')}. Test it with ${selectFlags(stage)}.`;

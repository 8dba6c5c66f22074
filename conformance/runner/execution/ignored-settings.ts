/**
 * An unfinished broker may accept topic settings and ignore all of them. Every case that needs one would then
 * fail its own requirement. This file recognises such a broker with a *control topic*, which is created only
 * to see whether its settings take effect. Those cases then violate CFG-054, the rule that accepted settings
 * apply, and the report has one entry for them.
 */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { asList } from '../../driver/client/destinations.ts';
import type { TranscriptFrame } from '../../driver/client/transcript.ts';
import { auxiliarySettings, isDefault } from '../../driver/topics/topic-settings.ts';
import { isAboutSetting, type UnmetPrecondition } from '../../judging/verdict/preconditions.ts';
import { TOPIC } from '../../testkit/admin/configs.ts';
import {
  describesControlSettings,
  ignoredSettingsText,
  treatmentOfSettings,
} from '../../testkit/admin/ignored-settings.ts';
import { requireBackgroundWork } from '../../testkit/records/control-topics.ts';
import { decodeRequest } from '../../wire/request.ts';
import { WireError } from '../../wire/wire-error.ts';
import { mechanismOfRequirement } from '../mechanisms.ts';
import { outcomeOf } from './case-outcome.ts';
import type { CaseRun } from './case-run.ts';

const apisWithSettings = ['CreateTopics', 'AlterConfigs', 'IncrementalAlterConfigs'];

/** Returns the topic settings of a request that differ from Kafka's defaults. */
function settingsIn({ direction, api = '', bytes }: TranscriptFrame): string[] {
  if (direction !== 'sent' || !apisWithSettings.includes(api)) return [];
  try {
    const { topics, resources } = decodeRequest(bytes).body;
    return asList(topics ?? resources)
      .filter(({ resourceType = TOPIC }) => resourceType === TOPIC)
      .flatMap(({ configs }) => asList(configs))
      .filter(({ name, value }) => !isDefault(String(name), String(value)))
      .map(({ name }) => String(name));
  } catch (error) {
    if (error instanceof WireError) return [];
    throw error;
  }
}

/** Returns the topic settings that the case has sent, except those that it can do without. */
function neededSettings({ transcript, client }: CaseRun): string[] {
  const isDispensable = (name: string): boolean =>
    auxiliarySettings.includes(name) ||
    name.endsWith('segment.bytes') ||
    client.preconditions.optionalSettings.has(name);
  return [...new Set(transcript.frames.flatMap(settingsIn))].filter((name) => !isDispensable(name));
}

/** Whether control topics show that none of the retention or compaction happens that the case waits for. */
async function lacksAwaitedWork(run: CaseRun): Promise<boolean> {
  const { waitsFor = [] } = run.execution.definition;
  for (const work of waitsFor.filter((each) => each !== 'tiering')) {
    await outcomeOf(requireBackgroundWork(run.context, work), run);
    if (run.client.preconditions.learnt[work] !== false) return false;
  }
  return true;
}

/**
 * Returns an unmet precondition if the case needs topic settings, and a control topic shows that the subject
 * ignores them. Call it only after a case has gone wrong, because it creates topics.
 */
export async function ignoredSettings(run: CaseRun): Promise<UnmetPrecondition | undefined> {
  const { client, context, transcript, execution } = run;
  const needed = neededSettings(run);
  if (needed.length === 0 || client.preconditions.learnt.heedsSettings) return undefined;
  if (execution.definition.checks.includes('CFG-054') || run.caseSubject.hasStoppedNode()) return undefined;

  let after: ReturnType<typeof transcript.recent> | undefined;
  let isDescribed = false;
  const probe = async (): Promise<void> => {
    const treatment = await treatmentOfSettings(context);
    if (treatment === 'applied') client.preconditions.learn({ heedsSettings: true });
    if (treatment !== 'ignored') return;
    after = transcript
      .recent()
      .filter(([sent]) => sent?.api === 'CreateTopics')
      .slice(0, 1);
    isDescribed = await describesControlSettings(context);
  };
  await outcomeOf(probe(), run);
  if (after === undefined || !(await lacksAwaitedWork(run))) return undefined;

  const isConditionOf = (id: RequirementId): boolean =>
    // A subject that stores the settings must describe and change them rightly.
    id.startsWith('CFG-') ? !isDescribed || id === 'CFG-014' : dependsOnSettings(id, needed);
  return {
    label: 'setting',
    ending: {
      kind: 'unexpected',
      diagnosis: 'missing',
      requirement: 'CFG-054',
      message: ignoredSettingsText,
      after,
    },
    changesLog: true,
    isConditionOf,
    // A generated case also tests much that has nothing to do with its settings.
    spares: (id) => !isConditionOf(id) && (execution.definition.isDrawn === true || id.startsWith('CFG-')),
  };
}

const dependsOnSettings = (id: RequirementId, names: readonly string[]): boolean =>
  names.some((name) => isAboutSetting(id, name)) ||
  ['retention', 'compaction'].includes(mechanismOfRequirement(id));

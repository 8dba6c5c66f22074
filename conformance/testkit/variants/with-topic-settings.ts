import type { CaseContext, CaseDefinition } from '../../case.ts';
import type { Client } from '../../driver/client/client.ts';
import { changedClient } from './changed-client.ts';

/** By variant, a topic setting that changes the sizes or timestamps on which rules of storage depend. */
const settings = {
  /**
   * The broker builds each batch anew, with its size and its largest timestamp. Repeated bytes fill no
   * segment.
   */
  recompressed: { 'compression.type': 'gzip' },
  /** The records get the time of the broker, which only the header of their batch has. */
  'append-time': { 'message.timestamp.type': 'LogAppendTime' },
  /** The size of a segment is no longer that of its file. Use it only with small segments. */
  preallocated: { preallocate: 'true' },
} as const;

/** Whether the case runs as the variant with this setting. */
export const runsWith = ({ axis }: Pick<CaseContext, 'axis'>, name: keyof typeof settings): boolean =>
  axis.topic === name;

/**
 * Derives the case that runs once under each of these settings, which all of its topics get. A subject that
 * refuses a setting skips that test.
 */
export function withTopicSettings(
  original: CaseDefinition,
  names: readonly (keyof typeof settings)[],
): CaseDefinition {
  const { id, why, axes, fallback: _, run, ...facts } = original;
  return {
    ...facts,
    id: `${id}-with-settings`,
    why: `${why} Topic settings change the sizes and timestamps on which that depends.`,
    axes: { topic: names, ...axes },

    async run(context) {
      const { client, axis } = context;
      const added = settings[axis.topic as keyof typeof settings];
      const createTopic: Client['createTopic'] = (name, options = {}) =>
        client.createTopic(name, { ...options, configs: { ...options.configs, ...added } });
      await run({ ...context, client: changedClient(client, { createTopic }) });
    },
  };
}

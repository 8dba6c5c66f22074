/**
 * Requirements that a user adds to the specification for the time of one command.
 *
 * Shape   their ids begin with `OWN-`, which no chapter uses. They hold for every subject that claims the
 *         profile `protocol`, or for clients.
 */
import type { Harm, Level, Requirement, Trigger } from './define.ts';
import { type RequirementId, requirementIds, requirements } from './index.ts';

export type OwnRequirementId = `OWN-${string}`;

/** A requirement as a user writes it, and as a report keeps it. */
export interface OwnRequirement {
  readonly level: Level;
  readonly title: string;
  readonly text: string;
  readonly why: string;
  /** The worst direct effect of a violation, which orders the failures of a report; by default `other`. */
  readonly harm?: Harm;
  /** What it takes to violate the requirement, which also orders the failures; by default `fault`. */
  readonly trigger?: Trigger;
}

export type OwnRequirements = Readonly<Record<OwnRequirementId, OwnRequirement>>;

const added: Record<OwnRequirementId, OwnRequirement> = {};

/** Those that were added; `undefined` if there are none. */
export const ownRequirements = (): OwnRequirements | undefined =>
  Object.keys(added).length === 0 ? undefined : added;

/** An id that is known keeps its text: a file of cases is read before the reports of earlier runs. */
export function addOwnRequirements(own: OwnRequirements, profile: 'protocol' | 'client' = 'protocol'): void {
  for (const [id, requirement] of Object.entries(own)) {
    if (id in requirements) continue;
    const whole: Requirement = {
      harm: 'other',
      trigger: 'fault',
      ...requirement,
      profile,
      applies: { modes: ['zk', 'kraft'], since: '0.8' },
      seenBy: ['wire'],
      source: ['the file of --cases'],
    };
    Object.assign(added, { [id]: requirement });
    Object.assign(requirements, { [id]: whole });
    requirementIds.push(id as RequirementId);
  }
}

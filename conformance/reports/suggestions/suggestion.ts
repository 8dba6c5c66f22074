/** Suggests the core mechanism to check for a failure. No verdict depends on a suggestion. */
import { type Claims, isClaimed } from '../../claims.ts';
import { isAboutData } from '../../driver/checks/consequences.ts';
import type { Suggestion } from '../../result.ts';
import type { Failure } from '../failures.ts';
import { type PartName, parts, withoutIsr, withZooKeeper } from './parts.ts';
import { type Rule, rules } from './rules.ts';

type Suspect = Pick<Failure, 'requirement' | 'consequence' | 'facts' | 'call'>;
type Design = Pick<Claims, 'profiles' | 'mode'>;

/**
 * Applies the first rule that fits. A subject that does not claim the profile `isr` is taken to have none.
 */
export function suggestionFor(suspect: Suspect, design: Design = { profiles: [] }): Suggestion | undefined {
  // The failure of a library already names its operation.
  if (suspect.call) return undefined;

  const { part } = rules.find((rule) => fits(rule, suspect)) ?? {};
  const name = part && inDesign(part, design);
  if (!name) return undefined;

  const [mechanism, check, chapter, code] = parts[name];
  return { mechanism, check, chapter: `spec/text/${chapter}`, file: `reference/${code}` };
}

function fits(rule: Rule, { requirement = '', consequence, facts = {} }: Suspect): boolean {
  const [area] = requirement.split('-');
  return (
    (rule.facts ?? []).every((name) => name in facts) &&
    (rule.isOfData === undefined || rule.isOfData === isAboutData(consequence)) &&
    (rule.violates?.some((each) => each === requirement || each === area) ?? true)
  );
}

function inDesign(part: PartName, design: Design): PartName | undefined {
  if (!isClaimed('isr', design) && part in withoutIsr) return withoutIsr[part];
  return (design.mode === 'zk' && withZooKeeper[part]) || part;
}

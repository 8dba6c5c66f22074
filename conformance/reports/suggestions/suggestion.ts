/**
 * Suggests which mechanism of a broker to check for a failure, such as the election of a leader. `rules.ts`
 * chooses one of the parts in `parts.ts`. No verdict depends on a suggestion.
 */

import { isAboutData } from '../../driver/checks/consequences.ts';
import { type Claims, isClaimed } from '../../judging/claims.ts';
import type { Suggestion } from '../../judging/report.ts';
import type { Failure } from '../failures.ts';
import { type PartName, parts, withoutIsr, withZooKeeper } from './parts.ts';
import { lastRules, type Rule, rules } from './rules.ts';

type Suspect = Pick<Failure, 'requirement' | 'consequence' | 'facts' | 'call' | 'isAfterFault'>;
type Design = Pick<Claims, 'profiles' | 'mode'>;

interface Diagnosis {
  readonly suggestion: Suggestion | undefined;
  readonly facts: Suspect['facts'];
}

/**
 * Returns the suggestion for a failure, and the facts to print with it. If no rule fits a loss of records,
 * the other failures of its test decide, provided that they point to one mechanism. A subject that does not
 * claim the profile `isr` is taken to have none.
 */
export function diagnose(
  suspect: Suspect,
  ofSameTest: readonly Suspect[],
  design: Design = { profiles: [] },
): Diagnosis {
  const { facts, call, consequence } = suspect;
  // The failure of a library already names its operation.
  if (call) return { suggestion: undefined, facts };

  const own = firstFitting(rules, suspect, design);
  const witness = !own?.part && consequence === 'lost' ? witnessAmong(ofSameTest, design) : undefined;
  if (witness) {
    const sameTest = `The same test has also violated ${witness.requirement}.`;
    return {
      suggestion: suggestionOf(firstFitting(rules, witness, design), design),
      facts: { ...facts, sameTest },
    };
  }
  return { suggestion: suggestionOf(own ?? firstFitting(lastRules, suspect, design), design), facts };
}

/**
 * Returns the first failure that points to a mechanism, unless another one points to a different one. A
 * failure before the fault shows another bug, and does not count.
 */
function witnessAmong(failures: readonly Suspect[], design: Design): Suspect | undefined {
  const pointing = failures.flatMap((failure) => {
    const part = failure.requirement && failure.isAfterFault && firstFitting(rules, failure, design)?.part;
    return part ? [{ failure, mechanism: parts[part][0] }] : [];
  });
  const [first] = pointing;
  return pointing.every(({ mechanism }) => mechanism === first?.mechanism) ? first?.failure : undefined;
}

const firstFitting = (table: readonly Rule[], suspect: Suspect, { mode }: Design): Rule | undefined =>
  table.find((rule) => fits(rule, suspect) && (!rule.isOfZooKeeper || mode === 'zk'));

function suggestionOf(rule: Rule | undefined, design: Design): Suggestion | undefined {
  const name = rule?.part && inDesign(rule.part, design);
  if (!name) return undefined;

  const [mechanism, check, chapter, code] = parts[name];
  return { mechanism, check, chapter: `spec/text/${chapter}`, file: `reference/${code}` };
}

/** Whether the conditions of a suggestion's rule hold for the failure. */
function fits(rule: Rule, { requirement = '', consequence, facts = {} }: Suspect): boolean {
  const [area] = requirement.split('-');
  return (
    (rule.facts ?? []).every((name) => name in facts) &&
    !rule.unless?.some((name) => name in facts) &&
    !(rule.isAnswered && (consequence === 'error' || consequence === 'stall')) &&
    !rule.except?.includes(requirement) &&
    (rule.isOfData === undefined || rule.isOfData === isAboutData(consequence)) &&
    (rule.violates?.some((each) => each === requirement || each === area) ?? true)
  );
}

/**
 * Maps a part of a broker to its counterpart in the subject's design, such as one without an ISR or with
 * ZooKeeper.
 */
function inDesign(part: PartName, design: Design): PartName | undefined {
  if (!isClaimed('isr', design) && part in withoutIsr) return withoutIsr[part];
  return (design.mode === 'zk' && withZooKeeper[part]) || part;
}

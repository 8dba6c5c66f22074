/**
 * The digests by which a committed result is recognised as older than its case.
 *
 * Shape   a digest covers the code in the file of the case, and the level, profile, modes and releases of its
 *         requirements.
 */
import type { CaseDefinition } from '../../conformance/case.ts';
import { digest } from '../../conformance/driver/chance.ts';
import { canonical } from '../../conformance/runner/canonical.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { caseCode } from '../case-sources.ts';

function digestOf({ id, checks }: CaseDefinition): string {
  // The check of the links reports an unknown requirement.
  const known = checks.filter((each) => each in requirements);
  const facts = known.map((each) => requirements[each]).map((one) => [one.level, one.profile, one.applies]);
  return digest(canonical([facts, caseCode(id)])).slice(0, 12);
}

/** Returns the digest of each case by its id. */
export async function caseDigests(): Promise<Map<string, string>> {
  return new Map((await loadSuite()).map((definition) => [definition.id, digestOf(definition)]));
}

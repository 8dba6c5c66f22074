/**
 * Commits what a report says about a product, with a digest for each case. Committed results of other cases stay.
 *
 * Shape   a digest covers the case, its helpers, the facts of its requirements, the claims of the product and the files that start it; not
 *         the runner, nor the wording of descriptions. A case gets none if it did not run whole, or if its result is worth a repetition.
 */
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { claimsOf } from '../../cli/run/run-subject.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import { digest } from '../../conformance/driver/chance.ts';
import { noDigest } from '../../conformance/ledger/case-line.ts';
import { currentCommit } from '../../conformance/ledger/measured-commit.ts';
import { renewedVerdicts } from '../../conformance/ledger/renewed-verdicts.ts';
import { committedVerdicts } from '../../conformance/ledger/verdict-file.ts';
import { canonical } from '../../conformance/runner/canonical.ts';
import { caseDigest } from '../../conformance/runner/case-result.ts';
import { knownFaults } from '../../conformance/runner/known-faults.ts';
import type { CaseResult, Report, Verdict } from '../../conformance/runner/result.ts';
import { loadSuite } from '../../conformance/runner/suite.ts';
import type { Claims } from '../../conformance/runner/verdicts.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { caseCodes, sourceCode } from '../case-sources.ts';
import { withoutWording } from '../case-wording.ts';
import type { ExternalSubject } from './external-subjects.ts';
import { versionsServedBy } from './served-versions.ts';
import { readVerdicts, verdictsFolder, writeVerdicts } from './verdict-files.ts';

const root = join(import.meta.dirname, '../..');

/** The digest of each case for this product. */
export async function caseDigests(subject: ExternalSubject, claims?: Claims): Promise<Map<string, string>> {
  const { profiles, release } = claims ?? claimsOf(await subject.connect());
  const files = globSync(subject.sources ?? [], { cwd: root }).sort();
  const ofProduct = digest(canonical([[...profiles].sort(), release, files.map(sourceCode)]));
  const suite = await loadSuite();
  const codes = caseCodes(suite.map(({ id }) => id));
  const digestOf = ({ id, checks }: CaseDefinition, code: string): string => {
    const facts = checks
      .map((each) => requirements[each])
      .map((one) => [one.level, one.profile, one.applies]);
    const faults = knownFaults.filter((fault) => fault.case === id);
    // A known fault is recognized by the descriptions of the failed checks.
    const relevant = faults.length > 0 ? code : withoutWording(code);
    return digest(canonical([ofProduct, facts, faults, relevant])).slice(0, 12);
  };
  return new Map(suite.map((definition, at) => [definition.id, digestOf(definition, codes[at]!)]));
}

/** Another product would fail again; Apache Kafka and the reference should not. */
function isSettled({ verdict, knownFault }: CaseResult, { mayFail }: ExternalSubject): boolean {
  const sound: readonly Verdict[] = ['pass', 'warn', 'inapplicable', 'untestable'];
  if (mayFail) return verdict !== 'kit-fault' && verdict !== 'harness-fault';
  return sound.includes(verdict) || knownFault !== undefined;
}

interface Finished {
  readonly report: Report;
  readonly frames: ReadonlyMap<string, Uint8Array>;
  /** Each case ran with the first value of its axes. */
  readonly isBrief?: boolean;
}

/** Returns the number of cases that got no digest. */
export async function commitVerdicts(
  subject: ExternalSubject,
  { report, frames, isBrief = false }: Finished,
  note: (line: string) => void,
): Promise<number> {
  const { header, summary, footer } = report;
  const folder = verdictsFolder(root);
  const committed = readVerdicts(folder, subject.file);
  const digests = await caseDigests(subject, header.subject.claims);
  const ownDigests = new Map((await loadSuite()).map((each) => [each.id, caseDigest(each)]));
  const hasSomeAxes = isBrief || header.invocation.select.some((pattern) => pattern.includes('['));
  const open = new Set(summary.leftOut?.partly);
  for (const result of report.cases) {
    const isCurrent = result.caseDigest === ownDigests.get(result.caseId);
    if (hasSomeAxes || !isCurrent || !isSettled(result, subject)) open.add(result.caseId);
  }
  const isSame =
    committed?.subject.version === header.subject.version &&
    committed.claims.release === header.subject.claims.release &&
    `${committed.claims.profiles.toSorted()}` === `${header.subject.claims.profiles.toSorted()}`;
  const apis =
    (isSame && committed.cases && committed.apis) || (await versionsServedBy(await subject.connect(), note));
  const digestOf = (id: string): string => (open.has(id) ? noDigest : digests.get(id)!);
  const found = committedVerdicts(report, (path) => frames.get(path)!, apis, digestOf);
  writeVerdicts(folder, subject.file, {
    ...(isSame ? renewedVerdicts(found, committed, new Set(digests.keys())) : found),
    subject: { ...found.subject, address: subject.name },
    commit: currentCommit(),
    date: footer.finishedAt.slice(0, 10),
    ...(isBrief && { limits: 'Each case ran with one value of its axes.' }),
  });
  return open.size;
}

/**
 * Tests a data directory as a subject. `ktck check` lists what is wrong in its files, and this file turns
 * that list into one result for each requirement, so that the directory gets a report like a broker.
 *
 * A requirement is checked if the directory has a file that it is about. An error is a violation, and a
 * warning gives `warn`. Notes describe ordinary states, and do not count.
 */
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { CaseFacts } from '../../case.ts';
import type { Inspection } from '../../inspect/check-directory.ts';
import type { Finding } from '../../inspect/finding.ts';
import { isEnforced } from '../../judging/claims.ts';
import { specUrlOf } from '../../judging/diagnosis/checks.ts';
import type { CaseResult, CheckResult, Evidence } from '../../judging/result.ts';
import type { Judgement } from '../../judging/verdict/attempt.ts';
import { caseResult, type RunFacts } from '../case-result.ts';
import { mechanismOfRequirement } from '../mechanisms.ts';

const log = /\.log$/;
const snapshot = /(^|\/)\d{20}-\d{10}\.checkpoint$/;
const meta = /(^|\/)meta\.properties$/;

/** The requirements that an inspection can confirm, with the files that show them. */
const filesOfRequirement: Partial<Record<RequirementId, RegExp>> = {
  'BAT-001': log,
  'BAT-003': log,
  'BAT-005': log,
  'BAT-006': log,
  'BAT-012': /(^|\/)__(consumer_offsets|transaction_state|cluster_metadata)-\d+\/\d+\.log$/,
  'BAT-013': /(^|\/)(bootstrap|\d{20}-\d{10})\.checkpoint$/,
  'CKP-001': /-checkpoint$/,
  'CKP-004': /(recovery-point|replication)-offset-checkpoint$/,
  'CKP-006': /leader-epoch-checkpoint$/,
  'CKP-010': /(^|\/)quorum-state$/,
  'DIR-006': meta,
  'IDM-007': /\.snapshot$/,
  'IDX-001': /\.index$/,
  'IDX-003': /\.timeindex$/,
  'LOG-001': log,
  'LOG-002': log,
  'LOG-003': /partition\.metadata$/,
  'LOG-006': log,
  'LOG-007': /\.(time)?index$/,
  'MARK-016': /\.txnindex$/,
  'MARK-017': /\.snapshot$/,
  'RCV-010': meta,
  'SNP-001': snapshot,
  'SNP-002': snapshot,
  'TIR-048': /(^|\/)__remote_log_metadata-\d+\/\d+\.log$/,
  'TIR-050': /(^|\/)\d{20}-[\w-]{22}\.log$/,
};

/** A requirement as a case that can be selected. */
export interface DirectoryCase extends CaseFacts {
  readonly requirement: RequirementId;
}

/** Returns a case for each requirement that can be confirmed, and for each with an error or a warning. */
export function directoryCases({ findings }: Pick<Inspection, 'findings'>): DirectoryCase[] {
  const found = findings.filter(isErrorOrWarning).map(({ requirement }) => requirement);
  const ids = [...new Set([...(Object.keys(filesOfRequirement) as RequirementId[]), ...found])].sort();
  return ids.map((requirement) => ({
    id: `${mechanismOfRequirement(requirement)}/directory-${requirement.toLowerCase()}`,
    why: requirements[requirement].title,
    checks: [requirement],
    requirement,
    run: async () => undefined,
  }));
}

const isErrorOrWarning = ({ severity }: Finding): boolean => severity !== 'note';

/** The inspected directory and how it is reported. */
export interface Inspected {
  readonly inspection: Inspection;
  /** Paths of all files in it. */
  readonly files: readonly string[];
  readonly run: RunFacts;
  /** Stores the bytes around a finding. */
  readonly evidence: (finding: Finding) => Evidence | undefined;
}

const shownFindings = 20;

/** Returns the result for one requirement. */
export function directoryResult(definition: DirectoryCase, inspected: Inspected): CaseResult {
  const { inspection, run, evidence } = inspected;
  const mine = inspection.findings.filter(
    (each) => each.requirement === definition.requirement && isErrorOrWarning(each),
  );
  const judgement = judgementOf(definition, mine, inspected);
  const shown = mine.slice(0, shownFindings).flatMap((finding) => evidence(finding) ?? []);
  return { ...caseResult({ definition, judgement, evidence: shown, run }), surface: 'disk' };
}

/**
 * Judges one requirement by its findings: an error fails, a warning warns, and it passes without any. It is
 * inapplicable if it is not enforced, or no file is about it.
 */
function judgementOf(
  { id, requirement }: DirectoryCase,
  findings: readonly Finding[],
  { files, run, inspection }: Inspected,
): Judgement {
  const enforced = isEnforced(requirements[requirement], run.claims);
  if (!enforced && findings.length === 0) {
    const reason = `${requirement} does not apply to release ${run.claims.release} with these profiles`;
    return { verdict: 'inapplicable', checks: [], reason };
  }

  const pattern = filesOfRequirement[requirement];
  const examined = pattern === undefined ? 0 : files.filter((file) => pattern.test(file)).length;
  if (findings.length === 0 && examined === 0) {
    const reason = `the directory has no file that ${requirement} is about`;
    return { verdict: 'inapplicable', checks: [], reason };
  }

  // The checks of a directory depend on each other, so one that could not finish leaves all of them open.
  const open = inspection.findings.find(
    (each) => each.unchecked !== undefined || (each.isUndecided && each.requirement === requirement),
  );
  if (findings.length === 0 && open)
    return { verdict: 'inconclusive', checks: [], reason: `${open.file}: ${open.message}` };

  const specUrl = specUrlOf(requirement);
  if (findings.length === 0) {
    const message = `no finding in ${examined} ${examined === 1 ? 'file' : 'files'}`;
    const check = { checkId: `${id}#1`, req: requirement, verdict: 'pass', diag: 'held' } as const;
    return { verdict: 'pass', checks: [{ ...check, message, specUrl }] };
  }

  const isError = findings.some(({ severity }) => severity === 'error');
  const verdict = !enforced ? 'inapplicable' : isError ? 'fail' : 'warn';
  const checks = findings.slice(0, shownFindings).map((finding, nth): CheckResult => {
    const { severity, file, message, expected, actual } = finding;
    return {
      checkId: `${id}#${nth + 1}`,
      req: requirement,
      verdict: !enforced ? 'inapplicable' : severity === 'error' ? 'fail' : 'warn',
      diag: 'inspection',
      message: `${file === '' ? 'the directory' : file}${byteRangeText(finding)}: ${message}`,
      ...(expected === undefined ? {} : { expected }),
      ...(actual === undefined ? {} : { actual }),
      path: file,
      specUrl,
    };
  });
  return { verdict, checks };
}

const byteRangeText = ({ start, end }: Finding): string =>
  start === undefined ? '' : ` (bytes ${start} to ${end})`;

/**
 * Whether the id is that of a case on a data directory. These cases exist only for a directory that has their
 * files.
 */
export const isDirectoryCase = (id: string): boolean => /\/directory-[a-z]+-\d+$/.test(id);

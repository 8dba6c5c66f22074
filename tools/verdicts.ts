/**
 * `npm run verdicts`: measures the products, and writes their verdicts, their pages and the matrix.
 *
 * Shape   a product is committed as soon as its run has ended. An interrupted run continues from its report
 *         in `.ktck/renewal`, which also keeps the last finished report of each product.
 * Errors  exit 1 if a case has to run again, 64 for invalid flags, 130 when interrupted. A product whose
 *         tools are missing is skipped.
 */
import { renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { exitCodes } from '../cli/exit.ts';
import { hasReportSoFar, readReport } from '../cli/io/read-report.ts';
import { continuedRun, settledVerdicts } from '../cli/run/continued-run.ts';
import { claimsOf, type RunRequest, runSubject } from '../cli/run/run-subject.ts';
import { whileInterruptible } from '../cli/run/stop-signal.ts';
import { digest } from '../conformance/driver/chance.ts';
import { SubjectUnavailable } from '../conformance/driver/subject/subject.ts';
import { withKnownBugs } from '../conformance/judging/verdict/known-bugs.ts';
import { Progress } from '../conformance/reports/progress.ts';
import { standardScreen } from '../conformance/reports/terminal.ts';
import { isApacheKafka } from '../conformance/reports/traceability/matrix.ts';
import { currentCommit } from '../conformance/reports/traceability/measured-commit.ts';
import { isSameProduct, staleCases } from '../conformance/reports/traceability/renewed-verdicts.ts';
import { committedResults } from './derived-pages.ts';
import { flagsOf, refuse, toggle } from './flags.ts';
import { caseDigests } from './products/case-digests.ts';
import { commitVerdicts } from './products/commit-verdicts.ts';
import { type ExternalSubject, externalSubjects } from './products/external-subjects.ts';
import { publishedLedger } from './products/published-ledger.ts';
import { readVerdicts, verdictsFolder } from './products/verdict-files.ts';

const help = `Measures products, and writes docs/generated/verdicts, the matrix and the page of known bugs.
Without --all it runs only the cases whose digests have changed. A digest covers the code in the file of a case, and
the level, profile, modes and releases of its requirements. It does not cover helpers, the runner or the reference.

  npm run verdicts                                   every product; after Ctrl-C the same command continues at the same commit
  npm run verdicts -- --list                         how many cases each product has to run
  npm run verdicts -- --only kfake --only tansu      these products
  npm run verdicts -- --all                          every case: before a release, to cover test kit, runner and reference
  npm run verdicts -- --pages                        writes the pages from the committed verdicts, and runs nothing
  npm run verdicts -- --only kfake --from REPORT     commits a report of ktck run that was made with today's cases, and runs nothing;
                                                     it applies the known bugs of today
`;
const { values: flags } = flagsOf(help, {
  options: {
    list: toggle,
    only: { type: 'string', multiple: true, default: [] },
    all: toggle,
    pages: toggle,
    from: { type: 'string' },
  },
});

const root = join(import.meta.dirname, '..');
const screen = standardScreen();
const say = (line: string): void => screen.write(`${line}\n`);

function chosenSubjects(): readonly ExternalSubject[] {
  if (flags.pages) {
    if (flags.list || flags.all || flags.only.length > 0 || flags.from !== undefined)
      refuse(help, '--pages writes the pages of all products, and takes no other flag.');
    return [];
  }
  const all = externalSubjects(root);
  const names = all.map(({ name }) => name);
  const unknown = flags.only.find((name) => !names.includes(name));
  if (unknown !== undefined)
    refuse(help, `There is no product ${unknown}. Known products: ${names.join(', ')}.`);
  if (flags.from !== undefined && flags.only.length !== 1)
    refuse(help, '--from needs one product: add --only.');
  return all.filter(({ name }) => flags.only.length === 0 || flags.only.includes(name));
}

async function commitReport(subject: ExternalSubject, path: string): Promise<number> {
  const report = readReport(path);
  const { address, name } = await subject.connect();
  const tested = report.header.subject;
  if (tested.address !== address && tested.name !== name)
    refuse(help, `${path} is a report of ${tested.address}, not of ${subject.name}.`);
  if (!report.footer.complete || report.summary.notRun)
    refuse(help, `${path} is incomplete: finish it with ktck run --continue.`);
  if (report.header.tool.commit === 'released')
    refuse(help, `${path} names no commit: make the report in a clone.`);
  const knownAs = isApacheKafka(subject) ? `apache-kafka@${tested.version}` : address;
  const cases = report.cases.map((result) => withKnownBugs(result, knownAs));
  return await commitVerdicts(subject, { report: { ...report, cases } }, say);
}

/** Returns the number of cases that have to run again. */
async function renew(subject: ExternalSubject, signal: AbortSignal): Promise<number> {
  const connection = await subject.connect();
  const committed = readVerdicts(verdictsFolder(root), subject.file);
  const isSame = committed && isSameProduct(committed, { ...connection, claims: claimsOf(connection) });
  const digests = await caseDigests();
  const stale = staleCases(isSame && !flags.all ? committed : undefined, digests);
  say(`${subject.name}: ${stale.length} of ${digests.size} cases have to run.`);
  if (stale.length === 0 || flags.list) return 0;
  // An interrupted run is of use only for the same work, and its results must be of one commit.
  const work = digest([currentCommit(), ...stale.map((id) => digests.get(id))].join()).slice(0, 8);
  const out = join('.ktck', 'renewal', `${subject.file}-${work}`);
  const request: RunRequest = {
    ...connection,
    out,
    selection: { select: stale, skip: [], reqs: [], levels: [] },
    progress: new Progress(screen),
    argv: ['run', connection.address],
    signal,
  };
  const { report } = await (hasReportSoFar(out)
    ? continuedRun(
        request,
        out,
        subject.mayFail ? settledVerdicts.ofReleased : settledVerdicts.withoutFailure,
      )
    : runSubject(request));
  if (!report?.footer.complete || report.summary.notRun) return stale.length;
  const open = await commitVerdicts(subject, { report }, say);
  say(`Its report is ${open === 0 ? keepReport(subject, out) : out}/report.html.`);
  return open;
}

/** Moves a finished report to where no later run continues it, and returns that folder. */
function keepReport(subject: ExternalSubject, out: string): string {
  const kept = join(dirname(out), subject.file);
  rmSync(kept, { recursive: true, force: true });
  renameSync(out, kept);
  return kept;
}

async function writePages(): Promise<void> {
  const ledger = await publishedLedger(root);
  for (const { path, text } of committedResults(ledger)) writeFileSync(join(root, path), text);
  say(
    `Wrote docs/generated/matrix.md and faults.md. npm run docs builds the pages of the ${ledger.products.length} products.`,
  );
}

await whileInterruptible(async (signal) => {
  for (const subject of chosenSubjects()) {
    try {
      const open = await (flags.from === undefined
        ? renew(subject, signal)
        : commitReport(subject, flags.from));
      if (signal.aborted) break;
      if (open === 0) continue;
      say(`${subject.name}: ${open} cases have no conclusive result, and will run again.`);
      process.exitCode = 1;
    } catch (error) {
      if (!(error instanceof SubjectUnavailable)) throw error;
      say(`${subject.name} is skipped: ${error.message}`);
    }
  }
  if (!flags.list) await writePages();
  // Cases that were running may wait for minutes.
  if (signal.aborted) process.exit(exitCodes.interrupted);
});

/** Runs one batch of `npm start` on the reference, in the simulator. */
import { referenceAdapter } from '../../adapters/reference/reference-adapter.ts';
import { runInVariants } from '../../cli/run/reference-variants.ts';
import type { CaseDefinition } from '../../conformance/case.ts';
import { digest } from '../../conformance/driver/chance.ts';
import { caseName } from '../../conformance/judging/result.ts';
import { recordingEvidence } from '../../conformance/reports/evidence-recording.ts';
import { evidencePath } from '../../conformance/reports/report-folder.ts';
import { recordedDurations } from '../../conformance/runner/durations.ts';
import { evidenceOf, type FrameStore } from '../../conformance/runner/execution/evidence.ts';
import { brokerFacts } from '../../conformance/runner/execution/header.ts';
import type { RunListener } from '../../conformance/runner/execution/run-options.ts';
import { timelineEvidence } from '../../conformance/runner/execution/timeline-evidence.ts';
import { firstOfEachAxis, shortFormOf } from '../../conformance/runner/parameters.ts';
import { loadCases } from '../../conformance/runner/suite.ts';
import type { Batch } from './batches.ts';
import { address, claims, type News, seed } from './jobs.ts';

/** Under `--all`, a case that takes so long on real processes runs with the first value of each parameter. */
const longMs = 10_000;

const shortened = (cases: readonly CaseDefinition[], release: string): CaseDefinition[] =>
  cases
    .map(shortFormOf)
    .map((each) => (recordedDurations.of(each.id) >= longMs ? firstOfEachAxis(each, release) : each));

function listenerOf(tell: (news: News) => void): RunListener {
  const frames: FrameStore = {
    store(evidence) {
      tell({ evidence });
      const sha256 = digest(evidence);
      return { path: evidencePath(sha256), sha256 };
    },
  };
  return {
    opened: (session, roundTripMs) => tell({ opened: brokerFacts(session, roundTripMs) }),
    started: ({ id }, axis) => tell({ started: caseName(id, axis) }),
    ended: ({ id }, axis) => tell({ ended: caseName(id, axis) }),
    judged: (judged) => tell({ judged }),
    note: (note) => tell({ note }),
    keepEvidence(run) {
      for (const scenario of run.executed.scenarios ?? []) tell({ scenario });
      return [
        ...evidenceOf(run.executed, run.judgement, frames, false),
        ...timelineEvidence(run, frames, false),
        ...recordingEvidence(run, frames, false),
      ];
    },
  };
}

export async function runBatch(
  { caseIds, tests, isRest }: Batch,
  tell: (news: News) => void,
  { allowCrash = false } = {},
): Promise<void> {
  const listener = listenerOf(tell);
  // The simulator has its disks in memory.
  const opening = {
    seed,
    release: claims.release,
    allowRemote: [],
    workDirectory: '',
    progress: listener.note,
  };
  const subject = await referenceAdapter.open(address, opening);
  const options = {
    subject,
    cases: await loadCases(caseIds),
    select: isRest ? [] : tests,
    skip: isRest ? tests : [],
    claims,
    seed,
    listener,
    allowCrash,
    failFast: false,
    jobs: 1,
    timeoutScale: 1,
  };
  try {
    const { leftovers } = await runInVariants(options, opening, isRest ? shortened : (cases) => cases);
    tell({ leftovers });
  } finally {
    await subject.stop();
  }
}

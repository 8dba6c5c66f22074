/** Runs the commands of a CI gate in this process, on a simulated broker with chosen bugs. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, vi } from 'vitest';
import { readBaseline } from '../../cli/io/baseline-file.ts';
import { readReport } from '../../cli/io/read-report.ts';
import { main } from '../../cli/ktck.ts';
import { type RunRequest, runSubject } from '../../cli/run/run-subject.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { comparisonText } from '../../conformance/reports/baseline/comparison-text.ts';
import { Progress } from '../../conformance/reports/progress.ts';
import { timeIsUp } from '../../conformance/runner/execution/run-stop.ts';
import { brokerWith, type SwitchableBug } from './switchable-bugs.ts';

type Bugs = readonly Omit<SwitchableBug, 'name' | 'cases'>[];

interface RunSettings extends Pick<RunRequest, 'seed' | 'strict' | 'profiles'> {
  readonly select: readonly string[];
  readonly briefly?: boolean;
  /** The budget ends after so many requests, so that the speed of the machine does not matter. */
  readonly requests?: number | undefined;
  /** The runner takes the broker for a real one, and so retries tests. */
  readonly isReal?: boolean;
}

interface GateRun {
  readonly cases: readonly CaseResult[];
  readonly exitCode: number;
  /** The comparison with the baseline, and the reason for the exit code. */
  readonly text: string;
}

const screen = { columns: 200, isTTY: false, colour: false, write() {} };

/** Creates a folder that is removed after the test. */
export function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'ktck-workflow-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Runs a command in this process. It must be able to read its files. */
export async function ktck(...words: string[]): Promise<{ exitCode: number; text: string }> {
  let text = '';
  const keep = (chunk: unknown): boolean => {
    text += chunk;
    return true;
  };
  const spies = [process.stdout, process.stderr].map((each) =>
    vi.spyOn(each, 'write').mockImplementation(keep),
  );
  await main(['node', 'ktck', ...words]);
  for (const spy of spies) spy.mockRestore();

  const exitCode = Number(process.exitCode ?? 0);
  process.exitCode = undefined;
  expect(exitCode, `ktck ${words.join(' ')}: ${text}`).toBeLessThanOrEqual(3);
  return { exitCode, text };
}

/** Describes a run on a broker with these bugs. */
export function requestFor(bugs: Bugs, out: string, settings: RunSettings): RunRequest {
  const { select, briefly = false, requests, isReal, seed = 1, strict = false, profiles } = settings;
  const limit = new AbortController();
  const open = async (): Promise<Subject> => {
    const broker = await brokerWith(bugs);
    let sent = 0;
    const call: Subject['call'] = (name, args) => {
      if (name === 'wire.send' && ++sent === requests) limit.abort(timeIsUp);
      return broker.call(name, args);
    };
    return { ...broker, call, ...(isReal && { clock: 'real' }) };
  };
  return {
    address: 'builtin:limited/changed',
    adapter: { scheme: 'builtin', open },
    // The probe of versions would keep the other cases away from most of these bugs.
    selection: { select, skip: ['metadata/usable-versions'], reqs: [], levels: [] },
    ...(requests && { budget: 36_000_000, signal: limit.signal }),
    ...(isReal && { jobs: 1 }),
    ...(profiles && { profiles }),
    ...{ briefly, out, seed, strict },
    isPart: true,
    progress: new Progress(screen),
    argv: ['run'],
  };
}

/** Runs the broker with the bugs `after` against the baseline at `path`, and merges its shards. */
export async function gate(
  { after, shards = 1, ...settings }: RunSettings & { readonly after: Bugs; readonly shards?: number },
  out: string,
  path: string,
): Promise<GateRun> {
  const known = { path, baseline: readBaseline(path) };
  const run = async (folder: string, more: Partial<RunRequest> = {}): Promise<unknown> =>
    await runSubject({ ...requestFor(after, folder, settings), known, ...more });
  const parts = Array.from({ length: shards }, (_, at) => `${out}-${at + 1}`);
  if (parts.length === 1) await run(out);
  else {
    for (const [at, part] of parts.entries())
      await run(part, { shard: { index: at + 1, count: parts.length } });
    await ktck('merge', ...parts, '--out', out);
  }

  const { header, cases, summary } = readReport(out);
  const text = `${comparisonText({ header, cases })}${summary.exitReason}`;
  return { cases, exitCode: summary.exitCode, text };
}

/**
 * Records a baseline of some runs, and returns its path and a function that makes further runs against it.
 */
export async function recordedGate(
  bugs: Bugs,
  settings: RunSettings,
  runs = 1,
): Promise<{ path: string; text: string; run(after: Bugs, more?: Partial<RunSettings>): Promise<GateRun> }> {
  const folder = newFolder();
  const [out, path] = [join(folder, 'report'), join(folder, 'baseline.yaml')];
  const reports = Array.from({ length: runs }, (_, at) => `${out}-${at + 1}`);
  for (const report of reports) await runSubject(requestFor(bugs, report, settings));
  const { text } = await ktck('baseline', 'update', ...reports, '--baseline', path);
  return { path, text, run: async (after, more) => await gate({ ...settings, ...more, after }, out, path) };
}

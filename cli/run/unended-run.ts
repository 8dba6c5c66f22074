/**
 * The report of a run that was killed, from the events that it had written by then.
 *
 * Shape   a line that was not written whole is left out. A finished run has its `report.json` instead.
 * Errors  `undefined` if the run was killed before its subject had answered.
 */
import { readFileSync, statSync } from 'node:fs';
import { digest } from '../../conformance/driver/chance.ts';
import type { Header, Report } from '../../conformance/judging/report.ts';
import type { CaseResult } from '../../conformance/judging/result.ts';
import { summarise } from '../../conformance/runner/summary.ts';

interface Event {
  readonly header?: Header;
  readonly case?: CaseResult;
}

/** Parses a line of `events.ndjson`; nothing if it is incomplete. */
function eventIn(line: string): Event[] {
  try {
    return [JSON.parse(line) as Event];
  } catch {
    return [];
  }
}

/** Builds a report from the events of a run that was killed. */
export function readUnendedRun(file: string): Report | undefined {
  const bytes = readFileSync(file);
  const events = bytes.toString('utf8').split('\n').flatMap(eventIn);
  const header = events[0]?.header;
  if (header === undefined) return undefined;
  const cases = events.flatMap((event) => event.case ?? []);
  const footer = {
    complete: false,
    stoppedEarly: 'killed',
    eventCount: events.length,
    finishedAt: statSync(file).mtime.toISOString(),
    digest: digest(bytes),
  };
  return { header, cases, summary: summarise(cases, [], false), footer };
}

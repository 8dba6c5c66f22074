/**
 * Writes the folder of a report: `events.ndjson` during the run, so that a killed run leaves its results, and
 * `report.json` and `report.html` at its end. A stream without a footer was cut off. Frames are stored once
 * under `evidence/`, by their digest, and the failed scenarios of models under `scenarios/`.
 *
 * Errors  a folder that cannot be written is the system's error, passed on.
 */

import { createHash, type Hash } from 'node:crypto';
import { appendFileSync, mkdirSync, readdirSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { digest } from '../driver/chance.ts';
import type { Footer, Header, Report, Summary } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import { withProblems } from '../judging/verdict/problems/problems.ts';
import { canonical, canonicalPretty } from '../runner/canonical.ts';
import { removeEvidence, removeReport, saveFile } from './own-files.ts';
import { replaceFile } from './replace-file.ts';
import { storedHeader, storedReport, storedResult } from './result-fields.ts';

/** The place of some bytes in the folder. */
export const evidencePath = (sha256: string): string => `evidence/${sha256.slice(0, 16)}.bin`;

/** Writes the stream and keeps what the report needs. */
export class ReportFolder {
  readonly path: string;
  /** The scenarios that this run has saved. */
  readonly scenarios: { readonly model: string }[] = [];
  readonly #hash: Hash = createHash('sha256');
  readonly #cases: CaseResult[] = [];
  readonly #stored = new Map<string, Uint8Array>();
  #header: Header | undefined;
  #events = 0;

  constructor(path: string) {
    this.path = path;
    mkdirSync(path, { recursive: true });
    removeReport(path);
    writeFileSync(this.#stream, '');
  }

  /** The path of `events.ndjson`. */
  get #stream(): string {
    return join(this.path, 'events.ndjson');
  }

  /** The frames stored so far, by their path. */
  get frames(): ReadonlyMap<string, Uint8Array> {
    return this.#stored;
  }

  /** Records the header of the run as an event. */
  header(header: Header): void {
    this.#header = header;
    this.#append({ event: 'header', header: storedHeader(header) });
  }

  /** Gives the result of a test its problems by the header, records it as an event, and returns it. */
  case(facts: CaseResult): CaseResult {
    const result = withProblems(facts, this.#header);
    this.#cases.push(result);
    this.#append({ event: 'case', case: storedResult(result, this.#header) });
    return result;
  }

  /** Records the failure of a test that has no result yet. It counts if the run is killed before that. */
  failing(facts: CaseResult): void {
    this.#append({
      event: 'failing',
      failing: storedResult(withProblems(facts, this.#header), this.#header),
    });
  }

  /** Stores bytes once; returns their path in the folder. */
  store(bytes: Uint8Array): { path: string; sha256: string } {
    const sha256 = digest(bytes);
    const path = evidencePath(sha256);
    if (!this.#stored.has(path)) {
      mkdirSync(join(this.path, 'evidence'), { recursive: true });
      writeFileSync(join(this.path, path), bytes);
      this.#stored.set(path, bytes);
    }
    return { path, sha256 };
  }

  /** Saves a failing scenario in the folder, and returns its path. */
  scenario(scenario: { readonly model: string }): string {
    this.scenarios.push(scenario);
    return saveScenario(this.path, scenario);
  }

  /** Ends the stream and folds it. A run that never opened has no header and leaves no report. */
  finish(summary: Summary, stoppedEarly: string | undefined): Report | undefined {
    this.#append({ event: 'summary', summary });
    const footer: Footer = {
      complete: stoppedEarly === undefined,
      ...(stoppedEarly === undefined ? {} : { stoppedEarly }),
      eventCount: this.#events + 1,
      finishedAt: new Date().toISOString(),
      digest: this.#hash.copy().digest('hex'),
    };
    this.#append({ event: 'footer', footer });
    if (!this.#header) return undefined;
    const report: Report = { header: this.#header, cases: this.#cases, summary, footer };
    replaceFile(join(this.path, 'report.json'), canonicalPretty(storedReport(report)));
    return report;
  }

  /** Writes `report.html`, and returns its path. */
  html(text: string): string {
    const path = join(this.path, 'report.html');
    replaceFile(path, text);
    return path;
  }

  /** Replaces the report in another folder of the same file system with this finished one. */
  moveTo(path: string): void {
    removeEvidence(path);
    if (this.#stored.size > 0) mkdirSync(join(path, 'evidence'), { recursive: true });
    const files = readdirSync(this.path).filter((name) => name !== 'evidence');
    for (const name of [...this.#stored.keys(), ...files])
      renameSync(join(this.path, name), join(path, name));
  }

  /** Appends an event to `events.ndjson` and to its digest. */
  #append(event: object): void {
    const line = `${canonical(event)}\n`;
    this.#hash.update(line);
    this.#events++;
    appendFileSync(this.#stream, line);
  }
}

/** Writes a scenario under the name of its model and its digest; returns the path of the file. */
export function saveScenario(folder: string, scenario: { readonly model: string }): string {
  const text = `${JSON.stringify(scenario, null, 2)}\n`;
  const path = join(folder, 'scenarios', `${scenario.model}-${digest(text).slice(0, 8)}.json`);
  mkdirSync(dirname(path), { recursive: true });
  return saveFile(path, text);
}

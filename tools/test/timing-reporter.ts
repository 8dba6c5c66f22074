/**
 * Keeps the timings of the test files. For long tests it also prints each failure as soon as it occurs, and
 * the slowest files at the end.
 */
import type { Reporter, TestCase, TestModule, Vitest } from 'vitest/node';
import { committedTimings, keepTimings, measuredTimings, slowestFirst } from './timings.ts';

const shownFiles = 10;

const isLong = (path: string): boolean => path.endsWith('.long.test.ts');

export default class TimingReporter implements Reporter {
  #vitest!: Vitest;
  readonly #timings: Record<string, number> = {};

  onInit(vitest: Vitest): void {
    this.#vitest = vitest;
  }

  onTestCaseResult(test: TestCase): void {
    const { state, errors = [] } = test.result();
    const path = test.module.relativeModuleId;
    if (state !== 'failed' || !isLong(path)) return;
    const details = errors.flatMap(({ message, diff }) => [message, diff ?? []].flat());
    this.#vitest.logger.log([`FAILED ${path} > ${test.fullName}`, ...details].join('\n'));
  }

  onTestModuleEnd(file: TestModule): void {
    const { root, testNamePattern } = this.#vitest.config;
    // Such a run has other tests than an ordinary one.
    if (testNamePattern || process.env.KTCK_ALL_CASES === '1') return;

    const { collectDuration, duration } = file.diagnostic();
    this.#timings[file.relativeModuleId] = Math.ceil((collectDuration + duration) / 100) / 10;
    // A long run is often interrupted.
    if (isLong(file.relativeModuleId)) keepTimings(root, this.#timings);
  }

  onTestRunEnd(): void {
    const { config, logger } = this.#vitest;
    keepTimings(config.root, this.#timings);

    const long = Object.keys(this.#timings).filter(isLong);
    if (long.length <= shownFiles) return;
    logger.log('The slowest files:');
    for (const path of slowestFirst(long, this.#timings).slice(0, shownFiles))
      logger.log(`${this.#timings[path]!.toFixed(0).padStart(6)} s  ${path}`);
    logger.log(`To order and shard later runs by these timings: cp ${measuredTimings} ${committedTimings}`);
  }
}

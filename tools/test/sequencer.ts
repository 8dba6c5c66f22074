/**
 * Orders and shards the test files by their committed timings, so that no slow file runs alone at the end.
 */
import { join, relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { committedTimings, readTimings, shardsOf, slowestFirst } from './timings.ts';

export class SlowFilesFirst extends BaseSequencer {
  readonly #timings = readTimings(join(this.ctx.config.root, committedTimings));
  readonly #pathOf = ({ moduleId }: TestSpecification): string => relative(this.ctx.config.root, moduleId);

  /** The files of a project stay together, because only they can share a worker. */
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const order = slowestFirst(files.map(this.#pathOf), this.#timings);
    const placeOf = (file: TestSpecification): number => order.indexOf(this.#pathOf(file));
    return files.toSorted((a, b) => a.project.name.localeCompare(b.project.name) || placeOf(a) - placeOf(b));
  }

  override async shard(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { index, count } = this.ctx.config.shard!;
    const own = shardsOf(files.map(this.#pathOf), this.#timings, count)[index - 1]!;
    return files.filter((file) => own.includes(this.#pathOf(file)));
  }
}

/**
 * The campaigns of storage and the cases for libraries in their short forms, for `npm start`: what takes
 * hours elsewhere, in a few seconds.
 *
 * Shape   each form is a title and a function that answers with a sentence, or throws with what is wrong.
 *         Their whole campaigns: `npm run crash-points`, `npm run exchange`, `npm run crash-images`,
 *         `ktck run builtin:library`.
 * Units   in the sentences.
 * Errors  what a form throws is a broken promise; its message says which, and how it is repeated.
 */

import { referenceLibrary } from '../../adapters/reference-library/reference-library.ts';
import { Exchange } from '../../cli/exchange/exchange.ts';
import { findingsOf } from '../../cli/exchange/report.ts';
import { imageFiles, imageReleases, images } from '../../conformance/inspect/archive.ts';
import { inspectDirectory } from '../../conformance/inspect/check-directory.ts';
import { memoryTree } from '../../conformance/inspect/source.ts';
import { libraryCases } from '../../conformance/other-subjects/library-cases/library-cases.ts';
import { runLibrary } from '../../conformance/runner/other-subjects/run-library.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';
import { campaign, pointsOf } from '../../tests/crash/crash-points.ts';
import type { ShortFormName } from './jobs.ts';

/** One campaign, shortened. */
export interface ShortForm {
  readonly title: string;
  /** `--all` has more histories of power cuts, and also the drawn cases for libraries. */
  run(hasAllCases: boolean): Promise<string>;
}

const crashPoints: ShortForm = {
  title: 'crash points',
  async run(hasAllCases) {
    const asked = {
      histories: hasAllCases ? 10 : 2,
      seed: 1,
      length: hasAllCases ? 2 : 1,
      faultLength: 1,
      workers: 1,
    };
    const points = pointsOf(await campaign(asked, () => undefined));
    return `power cut at ${points.toLocaleString('en-US')} points: every flushed record is there, once and in order`;
  },
};

const exchange: ShortForm = {
  title: 'exchange',
  async run() {
    const reference = ['builtin:reference'];
    const cells = await new Exchange({
      writers: reference,
      readers: reference,
      stops: ['clean', 'kill'],
      progress: () => undefined,
    }).run();
    const findings = findingsOf(cells);
    if (findings.length > 0) throw new Error(findings.join('; '));
    const looks = cells.reduce((sum, cell) => sum + cell.looks, 0);
    return `partition directories of one broker opened by another, after a clean stop and a kill: ${looks} comparisons, no difference`;
  },
};

const directories: ShortForm = {
  title: 'directories',
  async run() {
    let files = 0;
    const names = imageReleases.flatMap((release) => images.map((image) => `${release}-${image}`));
    for (const name of names) {
      const image = imageFiles(name);
      const { findings } = inspectDirectory(memoryTree(image));
      const wrong = findings.filter(({ severity }) => severity !== 'note');
      if (wrong.length > 0) throw new Error(`${name}: ${wrong[0]!.file}: ${wrong[0]!.message}`);
      files += image.size;
    }
    return `${names.length} directories written by Apache Kafka, ${files} files: no findings`;
  },
};

const mechanisms: ShortForm = {
  title: 'mechanisms alone',
  async run(hasAllCases) {
    const { path: workDirectory, remove } = temporaryDirectory('ktck-');
    const ignore = (): undefined => undefined;
    const subject = await referenceLibrary.open('builtin:library', {
      seed: 1,
      allowRemote: [],
      workDirectory,
      progress: ignore,
    });
    const listener = {
      started: ignore,
      judged: ignore,
      keepScenario: ignore,
      store: () => ({ path: '', sha256: '' }),
    };
    let passed = 0;
    try {
      for (const definition of libraryCases.filter(({ isDrawn }) => hasAllCases || !isDrawn)) {
        const axes = Object.entries(definition.axes ?? {}).map(([name, values]) => [
          name,
          values.slice(0, 1),
        ]);
        const { results } = await runLibrary({
          ...listener,
          subject,
          cases: [{ ...definition, axes: Object.fromEntries(axes) }],
          select: [],
          claims: { profiles: ['protocol', 'disk', 'apache'], release: newestRelease },
          seed: 1,
          failFast: false,
          workDirectory,
        });
        const { verdict, caseId } = results[0]!;
        if (verdict === 'pass') passed += 1;
        else if (verdict !== 'inapplicable')
          throw new Error(
            `${verdict} ${caseId}: npm run ktck -- run builtin:library --select ${caseId} --seed 1`,
          );
      }
    } finally {
      await subject.stop();
      await remove();
    }
    return `${passed} cases pass on logs, indexes, cleaners, controllers and replicas without a broker`;
  },
};

export const shortForms: Readonly<Record<ShortFormName, ShortForm>> = {
  directories,
  exchange,
  crashPoints,
  mechanisms,
};

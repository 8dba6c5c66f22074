/**
 * Gives large offsets to a log that does not offer `log.restartAt`: it opens a directory in which ktck has
 * written the first batch.
 *
 * Shape   no requirement says that a library reads the files of others, so it first has to handle a log that
 *         begins at offset 100.
 * Errors  no answer to that probe counts against the library or its adapter.
 */
import { deepStrictEqual } from 'node:assert';
import { mkdirSync, mkdtempSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { type Comparisons, comparisonsOf } from '../../faults/workload/comparisons.ts';
import type { Checks } from '../../faults/workload/context.ts';
import {
  append,
  expectOutOfRange,
  flush,
  type LogContext,
  newLog,
  open,
  readEveryOffset,
  restartAt,
  truncate,
} from '../../properties/library/checked-log.ts';
import { fileEndingWith } from '../../properties/library/log-damage.ts';
import type { ParsedBatch } from '../../wire/batch.ts';
import type { ModelContext } from './library-case.ts';

const segmentBytes = 200;
const smallStart = 100n;

export const withoutLargeOffsets = `the library does not offer log.restartAt, and does not open a given log that begins at offset ${smallStart}`;

/** The context of a log in a new directory, outside a model. */
export const logContextOf = (context: ModelContext, checks: Comparisons): LogContext => ({
  ...context,
  ...checks,
  directory: mkdtempSync(join(context.directory, 'log-')),
  ask: async (operation, args) =>
    context.offers(operation) ? await context.call(operation, args) : undefined,
  occurred: () => undefined,
  directoryWith: async (batch) => await directoryWith(context, batch),
});

/**
 * Makes the context of a probe, which throws at the first wrong answer. It ignores FET-005, because the size
 * of a read says nothing about the log start offset.
 */
function probingStage(context: ModelContext): LogContext {
  const check: Checks['check'] = (id, _what, actual, expected) => {
    if (id !== 'FET-005') deepStrictEqual(actual, expected);
  };
  return logContextOf(context, comparisonsOf({ check, advise: check }));
}

/** The file of a new log that consists of its first batch, relative to the directory. */
async function firstFile(context: ModelContext): Promise<string | undefined> {
  const log = await newLog(probingStage(context), segmentBytes);
  await append(log);
  await flush(log);
  const path = fileEndingWith(log.context.directory, log.batches[0]!);
  if (path === undefined || statSync(path).size !== log.batches[0]!.bytes.length) return undefined;
  return relative(log.context.directory, path);
}

/**
 * Writes a batch as the only file of a new directory, and returns the directory. A file that is named as
 * Kafka's segments are gets the offset of the batch in its name.
 */
function write(context: ModelContext, file: string, { baseOffset, bytes }: ParsedBatch): string {
  const directory = mkdtempSync(join(context.directory, 'given-'));
  const path = join(directory, file.replace(/0{20}/, String(baseOffset).padStart(20, '0')));
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes);
  return directory;
}

async function useLogAt(context: ModelContext, file: string, startOffset: bigint): Promise<void> {
  const given: LogContext['directoryWith'] = async (batch) => write(context, file, batch);
  const log = await newLog({ ...probingStage(context), directoryWith: given }, segmentBytes);
  await restartAt(log, startOffset);
  for (const records of [1, 2, 3, 1]) await append(log, records);
  await truncate(log, 1);
  await readEveryOffset(log, 'PRD-009');
  await expectOutOfRange(log, startOffset - 1n);
  await flush(log);
  await open(log);
}

/**
 * Probes whether the library opens a log that ktck has written, and returns `undefined` if not. `hasInt64`
 * says whether offsets above 2⁵³ work too. They need not, because no log that begins at offset 0 reaches
 * them.
 */
export const givenLogOf = async (
  context: ModelContext,
): Promise<{ file: string; hasInt64: boolean } | undefined> =>
  await context.once('log.open', async () => {
    const file = await firstFile(context).catch(() => undefined);
    if (file === undefined) return undefined;
    const worksAt = async (startOffset: bigint): Promise<boolean> =>
      await useLogAt(context, file, startOffset).then(
        () => true,
        () => false,
      );
    return (await worksAt(smallStart))
      ? { file, hasInt64: await worksAt(2n ** 62n + smallStart) }
      : undefined;
  });

export async function directoryWith(context: ModelContext, batch: ParsedBatch): Promise<string | undefined> {
  const given = await givenLogOf(context);
  if (given === undefined)
    return void context.noteGap('not-offered', `large offsets: ${withoutLargeOffsets}`, []);
  if (given.hasInt64 || batch.baseOffset < 2n ** 53n) return write(context, given.file, batch);
  return void context.noteGap(
    'not-offered',
    'offsets above 2^53, with which a given log fails; offer log.restartAt to test them',
    [],
  );
}

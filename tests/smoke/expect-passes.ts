import { expect } from 'vitest';
import type { CaseResult } from '../../conformance/judging/result.ts';
import type { Batch } from '../../tools/start/batches.ts';
import { runBatch } from '../../tools/start/run-batch.ts';
import { lineOf } from '../support/sim-run.ts';

/**
 * Runs a batch as `npm start` does, and expects each case to pass. A failure names the command that repeats
 * it.
 */
export async function expectPasses(batch: Batch): Promise<void> {
  const results: CaseResult[] = [];
  await runBatch(batch, (news) => 'judged' in news && results.push(news.judged), { allowCrash: true });

  const others = results.filter(({ verdict }) => verdict !== 'pass' && verdict !== 'inapplicable');
  expect(others.map((result) => `${lineOf(result)}\n${result.repro.command}`)).toEqual([]);
  const passed = results.filter(({ verdict }) => verdict === 'pass').map(({ caseId }) => caseId);
  expect(passed).toEqual(expect.arrayContaining([...batch.caseIds]));
}

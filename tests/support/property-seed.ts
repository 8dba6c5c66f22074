/** Properties use the seed `KTCK_SEED`, otherwise 1. A failure prints the command that repeats it. */

import { relative } from 'node:path';
import * as fc from 'fast-check';
import { expect } from 'vitest';

/** Throws fast-check's own report of a failure, followed by the command. */
const reportWithCommand = <Ts>(index: number, store: fc.PluginStore): fc.PluginInstance<Ts> => ({
  async onAllRunsComplete(details) {
    try {
      await fc.defaultReporter()<Ts>(index, store).onAllRunsComplete?.(details);
    } catch (error) {
      const { message, cause } = error as Error;
      const file = relative(process.cwd(), expect.getState().testPath ?? '');
      throw new Error(`${message}\n\nRepeat it: KTCK_SEED=${details.seed} npx vitest run ${file}`, { cause });
    }
  },
});

fc.configureGlobal({ seed: Number(process.env.KTCK_SEED ?? 1) });
fc.installGlobalPlugin(reportWithCommand);

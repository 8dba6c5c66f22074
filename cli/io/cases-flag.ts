/** The flag `--cases`. The code that reads such files is loaded only if the flag is given. */
import type { Command } from 'commander';

/** Adds the flag `--cases` to a command, and loads its files before the command runs. */
export const withOwnCases = (command: Command): Command =>
  command
    .option(
      '--cases <file>',
      'JavaScript or TypeScript file with cases of your own, a saved scenario, or a folder of scenarios (repeatable)',
      (file: string, earlier: string[]) => [...earlier, file],
      [],
    )
    .hook('preAction', async () => {
      const { cases } = command.opts<{ cases: string[] }>();
      if (cases.length > 0) await (await import('./cases-file.ts')).addCasesAt(cases);
    });

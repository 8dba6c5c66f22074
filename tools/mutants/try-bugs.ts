/** The loop of every command that tries planted bugs: mutants, listed bugs, wrong fields and limitations. */

interface Options<Bug, Result> {
  /** The number of trials at a time; by default one. */
  readonly jobs?: number;
  /** What is printed as soon as a trial has ended: a heading, and details below it. */
  lines?(result: Result, bug: Bug, done: number): readonly string[];
  /** By default the lines go to standard output. */
  print?(text: string): void;
}

export const say = (text: string): void => void process.stdout.write(`${text}\n`);

/** Returns the results in the order of the bugs. */
export async function tryBugs<Bug, Result>(
  bugs: readonly Bug[],
  trial: (bug: Bug) => Promise<Result>,
  { jobs = 1, lines = () => [], print = say }: Options<Bug, Result> = {},
): Promise<Result[]> {
  const results: Result[] = [];
  const waiting = bugs.entries();
  let done = 0;
  const job = async (): Promise<void> => {
    for (const [at, bug] of waiting) {
      const result = await trial(bug);
      results[at] = result;
      const shown = lines(result, bug, ++done);
      if (shown.length > 0) print(shown.join('\n  '));
    }
  };
  await Promise.all(Array.from({ length: jobs }, job));
  return results;
}

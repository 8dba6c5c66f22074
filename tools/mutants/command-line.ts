/**
 * The flags of `npm run mutants`. Importing this module reads them, and ends the process if one is unknown.
 */
import { flagsOf, refuse, toggle, wholeNumber } from '../flags.ts';

const help = `Runs the cases on faulty brokers, which have either changed source or changed messages.

Mutants have changed source, and a case that must fail on them and pass on the unchanged reference:

  npm run mutants                         the whole kill matrix (hours)
  npm run mutants -- --own                each mutant, also those of safety, against its own case only (about 45 minutes)
  npm run mutants -- --own --write        also records the parameters with which each fails; without that record,
                                          npm start runs its whole case
  npm run mutants -- --own --changed      those whose entry, source file, case file or file of requirements differs
                                          from the branch main, and 15 others; also with --write
  npm run mutants -- --only PRD-002       mutants whose id contains PRD-002
  npm run mutants -- --own --id PRD-002-a exactly this mutant; may be repeated
  npm run mutants -- --jobs 4             four processes side by side instead of two
  npm run mutants -- --own --share 2/4    the second of four shares, in this process
  npm run mutants -- --share 2/4 --ndjson its outcomes as lines of JSON

Mutants that a program makes show how many unknown bugs the cases find:

  npm run mutants -- --generated --sample 300 --seed 7   mechanical changes of conditions, bounds, statements and error codes
  npm run mutants -- --generated --subject-file          in the core mechanisms, with only the means of examples/cluster
  npm run mutants -- --generated --only quorum/          of the sample (100, seed 1), those with this in their path or id

  The share that is found is an estimate only with a new seed. A mutant that no case finds is printed with its id.
  If a client, a node or a file can show it, write a case, and its requirement if there is none. If nothing can reach
  its code, delete that code. Otherwise add its id and the reason to tools/mutants/score/survivor-labels.json, or with
  --subject-file to subject-file-labels.json.

Bugs that were written without a case run with only the means of a subject file:

  npm run mutants -- --bugs known                        each on its recorded case, then a search for the others (hours)
  npm run mutants -- --bugs known --own                  only on the recorded cases; exit code 1 if one is no longer found
  npm run mutants -- --bugs known --only isr-            bugs whose id contains it
  npm run mutants -- --bugs known --quick                how many of them the tests of ktck run --quick find on three equal nodes;
                                                         with --own only the quick tests of the recorded cases run
  npm run mutants -- --bugs held-out                     measures how many of 30 bugs a run finds on three brokers

The cases for libraries run on both kinds:

  npm run mutants -- --library --sample 200 --seed 7     mechanical changes behind the operations of the models
  npm run mutants -- --library --bugs held-out --from 5  the bugs that clients miss on three brokers, from the fifth on

The simulator, the cases and the model look for planted replication bugs:

  npm run mutants -- --bugs planted                      all of them, with new seeds; takes --only and --jobs
      --seed 1000     the first seed
      --runs 40       the simulations without a bug
      --minutes 30    the time limit; a search that is still running then has not found its bug

Changed messages show whether the cases notice each field of a response:

  npm run mutants -- --fields                            one wrong field in one kind of response at a time
  npm run mutants -- --fields --only Fetch.              fields whose name contains it
  npm run mutants -- --fields --changed                  only fields for which no case is recorded; after a new API or version,
                                                         run it with --write, or list the field in spec/free-fields.ts
  npm run mutants -- --fields --own                      only on the recorded cases
  npm run mutants -- --fields --reports --seed 500       100 wrong values, refusals and headers: 90 % of the reports must
                                                         begin with the fault; takes only --sample, --only and --select

They also show false failures, lost verdicts and surviving mutants on unfinished brokers:

  npm run mutants -- --limited --seed 100 --count 50     the limitations of seeds 100 to 149 (by default 1 to 10)
  npm run mutants -- --limited --alone                   each limitation alone; also reports stale ids in
                                                         tools/mutants/limited/expected-verdicts.json
  npm run mutants -- --limited --only hides:DeleteTopics,other-ids    this combination; may be repeated
  npm run mutants -- --limited --many-faults --count 100 ten small bugs and a serious mutant: 90 % of the reports must show it
                                                         as new among their first three entries, and none a loss without it
      --cases 4       of the cases that each limitation touches, so many run
      --mutants 1     the mutants for each combination
      --brokers 3     for cases that need only one broker; by default 3 for odd seeds and 1 for even ones
      --write         corrects the lists of single limitations; read the difference before you commit it

  A limit of versions without a row in that file is judged by the next stricter row. If that lacks an id,
  --write gives the limit a copy of it, and a second --write removes its stale ids.
  The first run records what each case uses in .ktck/limited-uses.json.

With --generated, --fields, --bugs known and --bugs held-out:

  --select 'fetch/*'   only these cases; may be repeated
  --jobs 4             four processes side by side instead of two
  --continue           goes on after an interruption, at the same commit
  --write              renews the record from which npm run update writes the page of the fields,
                       or foundBy in the lists of bugs; with --generated, saves the results in .ktck
`;

const named = <Name extends string, const Option>(option: Option, ...names: Name[]): Record<Name, Option> =>
  Object.fromEntries(names.map((name) => [name, option])) as Record<Name, Option>;

const [on, text] = [toggle, { type: 'string' }] as const;

export const { values: flags } = flagsOf(help, {
  options: {
    ...named(on, 'generated', 'library', 'fields', 'reports', 'limited', 'many-faults'),
    ...named(on, 'own', 'changed', 'alone', 'quick', 'subject-file', 'continue', 'write', 'ndjson'),
    ...named(text, 'bugs', 'share', 'jobs', 'sample', 'seed', 'from', 'runs', 'minutes'),
    ...named(text, 'count', 'cases', 'mutants', 'brokers'),
    ...named({ type: 'string', multiple: true }, 'only', 'id', 'select'),
  },
});

export type Flag = keyof typeof flags;

export const usageError = (sentence: string): never => refuse(help, sentence);

export const numberOf = (flag: Flag, byDefault: number, least = 1): number =>
  wholeNumber(help, flag, String(flags[flag] ?? byDefault), least);

/** A part of the id, path or field name of the bugs to try. */
export const only: string = flags.only?.at(-1) ?? '';
export const jobs: number = numberOf('jobs', 2);

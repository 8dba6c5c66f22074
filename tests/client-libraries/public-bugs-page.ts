/** The page docs/generated/client-bugs.md: how many public bugs of client libraries the cases find. */
import { type PublicBug, publicBugs } from './public-bugs.ts';

/** A failed check or a crash that shows the symptom. */
export interface Sighting {
  readonly caseId: string;
  /** Which check of the case: its requirement, and its fault if the case has several. */
  readonly check: string;
  readonly message: string;
}

/** By `nameOf`: the most frequent sighting with its number of runs, or null if the bug has none. */
export type Sightings = Readonly<Record<string, (Sighting & { readonly runs: number }) | null>>;

/** One run for each. */
export const seeds = [1, 2, 3];

const repositories: Readonly<Record<string, string>> = {
  'kafka-python': 'dpkp/kafka-python',
  kafkajs: 'tulios/kafkajs',
  librdkafka: 'confluentinc/librdkafka',
  platformatic: 'platformatic/kafka',
  sarama: 'IBM/sarama',
};

export const nameOf = ({ library, report }: PublicBug): string => `${library} ${report}`;

const addressOf = ({ library, report }: PublicBug): string =>
  `https://github.com/${repositories[library]}/issues/${report}`;

const row = (bug: PublicBug, result: string): string =>
  `| [${nameOf(bug)}](${addressOf(bug)}) | ${bug.affected} | ${bug.fixed} | ${bug.symptom} | ${result} |`;

export function publicBugsPage(sightings: Sightings): string {
  const runsOf = (bug: PublicBug): number => sightings[nameOf(bug)]?.runs ?? 0;
  const found = publicBugs.filter((bug) => runsOf(bug) === seeds.length);
  const missed = publicBugs.filter((bug) => !found.includes(bug));
  const foundBy = ({ caseId, check }: Sighting): string => `\`${caseId}\`: ${check}`;
  return `# Public bugs of client libraries

The [cases for clients](../guides/test-your-client.md) find **${found.length} of ${publicBugs.length}** public bugs from which no case was written, each in all of ${seeds.length} runs.
Written by \`npx node tests/external/client-bugs.external.ts --write\`.

## Method
The sample comes from the changelogs and commits of five libraries, whose histories end between 2024 and August 2026: for each, the two latest released fixes that meet the conditions below.
It was chosen after the cases were written and before the first run, whether or not a case was near a bug, and no case was changed for it. The choice, the symptoms and the causes of misses are model-labelled.

- The fix has an issue or a pull request of its own, and its text or its code shows the symptom. No requirement and no earlier sample has used it.
- A producer, or a consumer with the classic protocol, gives a wrong result, fails or stalls because of something that a correct broker does. Data races and delays do not count.
- It needs only the calls that the library's adapter makes. This leaves out logins, admin clients, seeking, pausing, manual commits, and offsets in transactions.

The affected release runs the cases of the bug's area ${seeds.length} times, each time with another seed. A bug is found if the same check of a MUST or a SHOULD fails with the reported symptom
in every run, or the client crashes as reported, and if that happens in none of ${seeds.length} runs of the fixed release. The two releases also differ in other fixes.

## Found
| report | affected | fixed | symptom | found by |
|---|---|---|---|---|
${found.map((bug) => row(bug, foundBy(sightings[nameOf(bug)]!))).join('\n')}

## Missed
| report | affected | fixed | symptom | runs that show it | cause |
|---|---|---|---|--:|---|
${missed.map((bug) => row(bug, `${runsOf(bug)} | ${bug.whyMissed ?? 'Unknown.'}`)).join('\n')}
`;
}

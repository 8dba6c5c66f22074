/** The page docs/generated/client-bugs.md: how many public bugs of client libraries the cases find. */
import { type PublicBug, publicBugs } from './public-bugs.ts';

/** A failed check that shows the symptom. */
export interface Sighting {
  readonly caseId: string;
  /** Which check of the case: its requirement, and its fault if the case has several. */
  readonly check: string;
  readonly message: string;
}

/** By `nameOf`: the first sighting, or null if the bug has none. */
export type Sightings = Readonly<Record<string, Sighting | null>>;

/** The seed and the time budget of each run. */
export const seed = 1;
export const budget = '4m';

const repositories: Readonly<Record<string, string>> = {
  'franz-go': 'twmb/franz-go',
  'kafka-python': 'dpkp/kafka-python',
  librdkafka: 'confluentinc/librdkafka',
};

export const nameOf = ({ library, report }: PublicBug): string => `${library} ${report}`;

const addressOf = ({ library, report }: PublicBug): string =>
  `https://github.com/${repositories[library]}/issues/${report}`;

const row = (bug: PublicBug, result: string): string =>
  `| [${nameOf(bug)}](${addressOf(bug)}) | ${bug.affected} | ${bug.fixed} | ${bug.symptom} | ${result} |`;

export function publicBugsPage(sightings: Sightings): string {
  const found = publicBugs.filter((bug) => sightings[nameOf(bug)]);
  const missed = publicBugs.filter((bug) => !found.includes(bug));
  const foundBy = ({ caseId, check }: Sighting): string => `\`${caseId}\`: ${check}`;
  return `# Public bugs of client libraries

The [cases for clients](../guides/test-your-client.md) find **${found.length} of ${publicBugs.length}** public bugs from which no case was written, in one run of each release.
Written by \`node tests/external/client-bugs.external.ts --write\`.

## Method
The sample comes from the changelogs of three libraries. It is not random: bugs that share a release were preferred.
The list was made after the cases were written and before the first run, from the changelogs and with knowledge of the names of the cases. No case was changed for it.
The choice, the symptoms, the attribution of failures to bugs and the causes of misses are model-labelled.

- The fix has an issue or a pull request of its own, and its text or its code shows the symptom. No requirement and no earlier published sample has used it.
- A producer, or a consumer with the classic protocol, gives a wrong result, fails or stalls.
- It needs only the calls that the library's adapter makes. This leaves out logins, admin clients, closing a client, and offsets in transactions.

Each release runs \`clients/mixed-faults\` and the cases of its bugs' areas once, with \`--seed ${seed} --budget ${budget}\`. The areas were also chosen before the first run.
A bug is found if a check of a MUST or a SHOULD fails with the reported symptom on the affected release, and the same case has a verdict without that symptom on the fixed release.
The two releases also differ in other fixes. Another seed draws other settings, and can give another count.

## Found
| report | affected | fixed | symptom | found by |
|---|---|---|---|---|
${found.map((bug) => row(bug, foundBy(sightings[nameOf(bug)]!))).join('\n')}

## Missed
| report | affected | fixed | symptom | cause |
|---|---|---|---|---|
${missed.map((bug) => row(bug, bug.whyMissed ?? 'Unknown.')).join('\n')}
`;
}

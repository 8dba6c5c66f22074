/** The page docs/generated/client-bugs.md: how many public bugs of client libraries the cases find. */
import { type PublicBug, publicBugs } from './public-bugs.ts';

/** A failed check that shows the symptom. */
export interface Sighting {
  readonly caseId: string;
  readonly seed: number;
  readonly requirement: string;
  readonly message: string;
}

/** By `nameOf`; null for a bug that was missed. */
export type Sightings = Readonly<Record<string, Sighting | null>>;

export const fuzzSeeds = [1, 2, 3, 4, 5];

const repositories: Readonly<Record<string, string>> = {
  aiokafka: 'aio-libs/aiokafka',
  'franz-go': 'twmb/franz-go',
  'kafka-python': 'dpkp/kafka-python',
  kafkajs: 'tulios/kafkajs',
  librdkafka: 'confluentinc/librdkafka',
  platformatic: 'platformatic/kafka',
  sarama: 'IBM/sarama',
};

export const nameOf = ({ library, report }: PublicBug): string => `${library} ${report}`;

const addressOf = ({ library, report }: PublicBug): string =>
  library === 'java'
    ? `https://issues.apache.org/jira/browse/${report}`
    : `https://github.com/${repositories[library]}/issues/${report}`;

const row = (bug: PublicBug, result: string): string =>
  `| [${nameOf(bug)}](${addressOf(bug)}) | ${bug.affected} | ${bug.fixed} | ${bug.symptom} | ${result} |`;

function foundBy({ onlySometimes }: PublicBug, { caseId, seed, requirement }: Sighting): string {
  const name = caseId === 'clients/mixed-faults' ? `\`${caseId}\` with seed ${seed}` : `\`${caseId}\``;
  return `${name}, [${requirement}](../../spec/text/41-clients.md#${requirement})${onlySometimes ? `, in ${onlySometimes}` : ''}`;
}

export function publicBugsPage(sightings: Sightings): string {
  const found = publicBugs.filter((bug) => sightings[nameOf(bug)]);
  const missed = publicBugs.filter((bug) => !found.includes(bug));
  return `# Public bugs of client libraries

The [cases for clients](../guides/test-your-client.md) find **${found.length} of ${publicBugs.length}** public bugs from which no case was written; ${found.filter((bug) => bug.onlySometimes).length} of these only in some runs.
Written by \`npx node tests/external/client-bugs.external.ts --write\`.

## Method
The sample comes from the changelogs and commits of the libraries: for each of seven the two latest fixes that meet these conditions, and for the Java client one, up to 4.2. The other histories
end between 2024 and August 2026. It was fixed before the first run, whether or not a case was near a bug, and no case was changed for it. The choice, the symptoms and the causes of misses are model-labelled.

- The fix answers an issue, or is the pull request of a user.
- A producer, or a consumer with the classic protocol, gives a wrong result, fails or stalls because of something that a broker does. Data races and delays do not count.
- It needs only the calls that the library's adapter makes. This leaves out logins, admin clients, seeking, pausing, and offsets in transactions.

The affected release runs the cases of the bug's area. If the faults of \`ktck fuzz\` are near that area, it also runs ${fuzzSeeds.length} rounds of \`clients/mixed-faults\`. A bug is found if a check
of a MUST or a SHOULD fails with the reported symptom, and the fixed release runs the same case with the same seed without that symptom. A seed does not repeat
the timing of a library: a case that has shown a bug only in some runs is repeated until it does, and a bug that was missed may show in another run.

## Found
| report | affected | fixed | symptom | found by |
|---|---|---|---|---|
${found.map((bug) => row(bug, foundBy(bug, sightings[nameOf(bug)]!))).join('\n')}

## Missed
| report | affected | fixed | symptom | cause |
|---|---|---|---|---|
${missed.map((bug) => row(bug, bug.whyMissed ?? 'Unknown.')).join('\n')}
`;
}

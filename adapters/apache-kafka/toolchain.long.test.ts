/**
 * Goal: a release that cannot be resolved is refused in a sentence with the next step. Method: output that
 * Maven printed.
 */
import { expect, test } from 'vitest';
import { whyUnresolved } from './toolchain.ts';

const failed =
  '[ERROR] Failed to execute goal on project y: Could not resolve dependencies for project x:y:pom:1: ';

test.each([
  'Could not find artifact org.apache.kafka:kafka_2.13:jar:4.3.9 in central (https://repo.example/maven2) -> [Help 1]',
  'org.apache.kafka:kafka_2.13:jar:4.3.9 was not found in https://repo.example/maven2 during a previous attempt.',
])('names the list of releases for one that does not exist', (why) => {
  const reason = whyUnresolved('4.3.9', `${failed}${why}\n[ERROR] \n`);
  expect(reason).toContain('has no Apache Kafka 4.3.9');
  expect(reason).toContain('https://kafka.apache.org/downloads');
  expect(reason).not.toMatch(/ERROR|repo\.example/);
});

test('keeps the cause of any other failure, without the address of the repository', () => {
  const output = `${failed}Cannot access central (https://repo.example/maven2) in offline mode -> [Help 1]\n`;
  expect(whyUnresolved('4.3.1', output)).toMatch(
    /Check the connection .* Maven reported: .*Cannot access central in offline mode$/,
  );
});

const artifact = 'org.apache.kafka:kafka_2.13:pom:4.3.1';
const transfer = `Failed to collect dependencies at ${artifact}: Failed to read artifact descriptor for ${artifact}: Could not transfer artifact ${artifact} from/to central:`;

test.each([
  [transfer, 'Connection refused'],
  [transfer, 'status: 401 Unauthorized'],
  [transfer, 'No space left on device'],
  [`Cannot access central in offline mode and the artifact ${artifact}`, 'has not been downloaded'],
])('does not take a failed download for an unknown release: %#', (start, cause) => {
  expect(whyUnresolved('4.3.1', `${failed}${start} ${cause}\n`)).toMatch(
    new RegExp(`^Maven could not download .*${cause}$`),
  );
});

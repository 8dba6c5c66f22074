/** The table client × feature, and the differences between two brokers. */
import { groupClients } from './clients.ts';
import { features, type Results } from './features.ts';
import type { ClientResults } from './session.ts';

const cellOf = (expected: string | undefined, found: string | undefined): string => {
  const show = (result: string | undefined) => (result ?? 'not tried').replaceAll('|', '\\|');
  return expected === found ? show(expected) : `Apache Kafka: ${show(expected)}; reference: ${show(found)}`;
};

/** One sentence for each result that differs or is no success on either. */
export function compared(expected: ClientResults, found: ClientResults): string[] {
  return [...expected].flatMap(([client, results]) =>
    features
      .filter((feature) => !isFine(results[feature]) || !isFine(found.get(client)?.[feature]))
      .map((feature) => `${client}: ${feature}: ${cellOf(results[feature], found.get(client)?.[feature])}`),
  );
}

const isFine = (result: string | undefined): boolean => result === 'yes' || result === 'not supported';

export function pageOf(expected: ClientResults, found: ClientResults): string {
  const row = ({ name, version }: { name: string; version: string }): string => {
    const of = (results: ClientResults): Results => results.get(name) ?? {};
    const cells = features.map((feature) => cellOf(of(expected)[feature], of(found)[feature]));
    return `| ${name} ${version} | ${cells.join(' | ')} |`;
  };
  return [
    '# Clients in consumer groups',
    '',
    'Each client ran the same steps on Apache Kafka 4.3.1 and on the reference broker. A cell has one value where both gave the same result.',
    'Written by `npx node tests/external/group-clients.external.ts --write`.',
    '',
    `| client | ${features.join(' | ')} |`,
    `|---|${features.map(() => '---|').join('')}`,
    ...groupClients.map(row),
    '',
  ].join('\n');
}

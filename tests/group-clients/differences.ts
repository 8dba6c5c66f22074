/** The differences between the results of the clients on two brokers. */
import { features } from './features.ts';
import type { ClientResults } from './session.ts';

function described(expected = 'not tried', found = 'not tried'): string {
  return expected === found ? expected : `Apache Kafka: ${expected}; reference: ${found}`;
}

/** One sentence for each result that differs or is no success on either. */
export function compared(expected: ClientResults, found: ClientResults): string[] {
  return [...expected].flatMap(([client, results]) =>
    features
      .filter((feature) => !isFine(results[feature]) || !isFine(found.get(client)?.[feature]))
      .map(
        (feature) => `${client}: ${feature}: ${described(results[feature], found.get(client)?.[feature])}`,
      ),
  );
}

const isFine = (result: string | undefined): boolean => result === 'yes' || result === 'not supported';

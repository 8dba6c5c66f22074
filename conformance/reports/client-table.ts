/** Arranges the table of clients for all formats, with a row for each client and a note for each cause. */
import type { ClientCell } from '../judging/report.ts';
import { causeTitle, lacksText } from './causes.ts';

export interface ShownCell {
  readonly state: ClientCell['state'];
  /** The state with the number of its note. */
  readonly text: string;
  readonly cause: string | undefined;
}

export interface ClientTable {
  readonly heads: readonly string[];
  readonly rows: readonly { readonly client: string; readonly cells: readonly ShownCell[] }[];
  /** The first has the number 1. */
  readonly notes: readonly string[];
}

export const clientTableTitle = 'What works for which client';

/** Replaces the generated names of topics with `a topic`. */
const withoutTopics = (text: string): string => text.replace(/ktck-[0-9a-f]{8}-[\w-]+/g, 'a topic');

/** Arranges the cells as a table with a row for each client, and a note for each cause of a failure. */
export function clientTable(cells: readonly ClientCell[]): ClientTable {
  // Versions that are missing make one note for each client. Without its exchange, a diagnosis names no API.
  const keyOf = ({ client, cause = '', diagnosis, exchange, lacks }: ClientCell): string =>
    lacks ? client : ((exchange && causeTitle(diagnosis, exchange)) ?? withoutTopics(cause));
  const noted = (['breaks', 'not tested'] as const).flatMap((state) =>
    cells.filter((cell) => cell.state === state),
  );
  const keys = [...new Set(noted.map(keyOf))];
  const shown = (cell: ClientCell): ShownCell => {
    const { state, cause, lacks } = cell;
    return {
      state,
      cause,
      text: noted.includes(cell) ? `${lacks ? 'needs' : state} (${keys.indexOf(keyOf(cell)) + 1})` : state,
    };
  };
  const noteOf = (key: string): string => {
    const same = noted.filter((cell) => keyOf(cell) === key);
    const lacks = same.flatMap((cell) => cell.lacks ?? []);
    const [said] = same.flatMap(({ exchange }) => exchange?.errorMessage ?? []);
    const isAlike = same.every((cell) => cell.cause === same[0]!.cause);
    const cause = lacks.length > 0 ? `${key} needs ${lacksText(lacks)}` : isAlike ? same[0]!.cause! : key;
    return said === undefined ? cause : `${cause}: ${JSON.stringify(said)}`;
  };
  const real = new Set(cells.flatMap(({ client, isReal }) => (isReal ? client : [])));
  return {
    heads: [
      real.size === 0 ? 'emulated client' : 'real client',
      ...new Set(cells.map(({ feature }) => feature)),
    ],
    rows: [...new Set(cells.map(({ client }) => client))].map((client) => ({
      client: real.size === 0 || real.has(client) ? client : `${client} (emulated)`,
      cells: cells.filter((cell) => cell.client === client).map(shown),
    })),
    notes: keys.map(noteOf),
  };
}

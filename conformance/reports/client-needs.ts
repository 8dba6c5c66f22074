/**
 * Tells the author of an unfinished broker which missing API blocks the most clients. It also fills the cells
 * of the table of clients that no test has decided, from the versions that the broker advertises. The result
 * of a test wins over that prediction.
 */

import { type FeatureId, isOfFeatures } from '../../spec/features/index.ts';
import { requirements } from '../../spec/requirements/index.ts';
import type { VersionRange } from '../driver/subject/ranges.ts';
import type { ApiVersions } from '../judging/baseline.ts';
import type { ClientCell, Report } from '../judging/report.ts';
import {
  type ClientFeature,
  clientFeatures,
  featureCases,
} from '../testkit/emulated-clients/client-features.ts';
import { knownClients } from '../testkit/emulated-clients/clients.ts';
import { missingFor } from '../testkit/emulated-clients/features.ts';
import { lacksText } from './causes.ts';
import { lackingState, untestedCell } from './client-cells.ts';
import { listed } from './phrases.ts';

/** A client that cannot do one of these does not work with its default settings. */
const basicWork: readonly ClientFeature[] = ['connect', 'produce', 'consume'];

/**
 * Returns all cells of the table: those that tests have decided, and for the others what the client lacks.
 */
function allCells(advertised: ApiVersions, tested: readonly ClientCell[]): ClientCell[] {
  const rangeOf = (api: string): VersionRange | undefined => {
    const [min, max] = advertised[api]?.split('-').map(Number) ?? [];
    return min === undefined ? undefined : { min, max: max! };
  };
  const isKnown = Object.keys(advertised).length > 0;

  return knownClients.flatMap((client) =>
    clientFeatures.map((feature): ClientCell => {
      const cell =
        tested.find((each) => each.client === client.name && each.feature === feature) ??
        untestedCell(client, feature);
      const lacks = isKnown && cell.state === 'not tested' ? missingFor(client, feature, rangeOf) : [];
      if (lacks.length === 0) return cell;
      const cause = `${client.name} needs ${lacksText(lacks)}`;
      return { client: client.name, feature, state: lackingState(feature, lacks), cause, lacks };
    }),
  );
}

/**
 * Returns the cells that a report shows; nothing if it has no test of a client. The basic work is always
 * among them, so that a client does not seem to work because the test of its producer did not run.
 */
export function shownCells({ header, summary }: Report): readonly ClientCell[] | undefined {
  const tested = summary.clients;
  // An earlier release may have emulated other versions of the clients.
  if (!tested?.every(({ client }) => knownClients.some(({ name }) => name === client))) return tested;

  const clients = new Set(tested.map(({ client }) => client));
  const features = new Set([...basicWork, ...tested.map(({ feature }) => feature)]);
  return allCells(header.subject.identity.apiVersions, tested).filter(
    ({ client, feature }) => clients.has(client) && features.has(feature),
  );
}

const apiOf = (lack: string): string => lack.split(' ')[0]!;
const clientsIn = (cells: readonly ClientCell[]): string[] => [...new Set(cells.map(({ client }) => client))];
const isBasic = ({ feature }: ClientCell): boolean => basicWork.includes(feature);

/**
 * Finds the API that keeps the most clients from their basic work, or else from any work, and returns it
 * with the cells that it blocks.
 */
function worstBlock(cells: readonly ClientCell[]): [api: string, blocked: ClientCell[]] | undefined {
  const apis = new Set(cells.flatMap(({ lacks = [] }) => lacks.map(apiOf)));
  const blocks = [...apis].map((api): [string, ClientCell[]] => [
    api,
    cells.filter(({ lacks }) => lacks?.map(apiOf).includes(api)),
  ]);
  return blocks.sort(
    ([, a], [, b]) =>
      clientsIn(b.filter(isBasic)).length - clientsIn(a.filter(isBasic)).length ||
      clientsIn(b).length - clientsIn(a).length ||
      b.length - a.length,
  )[0];
}

/** Names the clients of these cells, or counts them if they are many. */
function whoText(cells: readonly ClientCell[]): string {
  const clients = clientsIn(cells);
  return clients.length <= 3 ? listed(clients) : `${clients.length} of ${knownClients.length} clients`;
}

/**
 * Names the missing API or version that blocks the most clients, and the work that it blocks. Returns
 * `undefined` if no client lacks one for the claimed features.
 */
export function blockingApiText(
  advertised: ApiVersions,
  claimed: readonly FeatureId[] | undefined,
  tested: readonly ClientCell[] = [],
): string | undefined {
  const wanted = allCells(advertised, tested).filter(({ feature }) =>
    isOfFeatures(requirements[featureCases[feature].requirement], claimed),
  );
  const [api, blocked] = worstBlock(wanted) ?? [];
  if (blocked === undefined) return undefined;

  const inOrder = [...new Set([...basicWork, ...clientFeatures])];
  const byWork = inOrder
    .map((work) => ({ work, cells: blocked.filter(({ feature }) => feature === work) }))
    .filter(({ cells }) => cells.length > 0);
  const parts = [...Map.groupBy(byWork, ({ cells }) => whoText(cells))].map(
    ([who, same]) => `${listed(same.map(({ work }) => work))} for ${who}`,
  );

  const lacksOf = (cells: readonly ClientCell[]): string[] => cells.flatMap(({ lacks = [] }) => lacks);
  const missing = lacksOf(blocked).filter((lack) => apiOf(lack) === api);
  const first = byWork[0]!;
  const others = lacksOf(first.cells).filter((lack) => apiOf(lack) !== api);
  const rest = others.length > 0 ? ` For ${first.work} they also need ${lacksText(others)}.` : '';
  return `${lacksText(missing)} is missing, which blocks ${parts.join('; ')}.${rest}`;
}

/**
 * A report has a table that says which feature works for which client library. This file makes its cells from
 * the results of the cases `known-clients`. Only clients and features with a result are in it. An emulated
 * client uses the runner's connections, so a cell does not show that an advertised address can be reached.
 */

import { failedChecks, hasFailed } from '../judging/attempts.ts';
import { showsWrongData } from '../judging/diagnosis/checks.ts';
import type { ClientCell } from '../judging/report.ts';
import type { CaseResult } from '../judging/result.ts';
import {
  afterBasicUse,
  type ClientFeature,
  clientFeatureOf,
  clientFeatures,
  featureCases,
  realLibrary,
  unprepared,
} from '../testkit/emulated-clients/client-features.ts';
import { type KnownClient, knownClients } from '../testkit/emulated-clients/clients.ts';
import { features } from '../testkit/emulated-clients/features.ts';

/** The pattern that selects the case of a cell. */
export const patternOfCell = ({ client, feature }: Pick<ClientCell, 'client' | 'feature'>): string =>
  `${featureCases[feature].caseId}[client=${knownClients.find(({ name }) => name === client)?.key}]`;

/** Converts the result of a known client's case into its cell in the table of clients. */
export function cellOf(result: CaseResult): ClientCell | undefined {
  const feature = clientFeatureOf(result.caseId);
  const client = knownClients.find(({ key }) => key === result.axes.client)?.name;
  if (!feature || !client) return undefined;
  const isReal = result.vacuity.got[realLibrary] !== undefined;
  // A wrong field that this client does not read leaves its cell as it is.
  const outcome = outcomeOf(result, feature);
  const worksInPart =
    outcome.state === 'breaks' &&
    result.vacuity.got[afterBasicUse] !== undefined &&
    !result.checks.some(showsWrongData);
  return {
    client,
    feature,
    case: patternOfCell({ client, feature }),
    ...(isReal && { isReal }),
    ...outcome,
    ...(worksInPart && { worksInPart }),
  };
}

/** Returns the state of a cell whose client lacks these APIs or versions. */
export const lackingState = (feature: ClientFeature, lacks: readonly string[]): ClientCell['state'] =>
  lacks.includes(features[feature].offeredBy) ? 'not offered' : 'breaks';

/** Returns the cell of a feature that has no result. */
export const untestedCell = ({ name, without }: KnownClient, feature: ClientFeature): ClientCell => ({
  client: name,
  feature,
  state: 'not tested',
  cause: without?.includes(feature) ? 'the client does not have this feature' : 'its case did not run',
});

/** In the cases of these features the runner writes the records, and not the client. */
const withoutProducer: readonly ClientFeature[] = ['consume', 'groups', 'admin'];

/** Says whether a client's feature works by this result, and why not. */
function outcomeOf(result: CaseResult, feature: ClientFeature): Omit<ClientCell, 'client' | 'feature'> {
  const { verdict, lacks, checks, ending, reason = 'no reason was given' } = result;
  if (verdict === 'pass' || (verdict === 'warn' && !result.endedEarly)) return { state: 'works' };
  if (lacks) {
    const state = lackingState(feature, lacks);
    const { req: requirement, consequence } = checks.find((check) => check.verdict === 'warn') ?? {};
    return { state, cause: reason, lacks, ...(requirement && consequence && { requirement, consequence }) };
  }
  if (hasFailed(result) && result.vacuity.got[unprepared] !== undefined)
    return { state: 'not tested', cause: `ktck could not prepare its topic: ${reason}` };
  if (!hasFailed(result)) return { state: 'not tested', cause: reason };
  const failed = failedChecks(result);
  const hasWorked = checks.some(
    ({ req, verdict }) => req === featureCases[feature].requirement && verdict === 'pass',
  );
  // The feature has worked. A later loss of the runner's records does not break it for this client, but a
  // lost commit or topic does.
  if (
    hasWorked &&
    withoutProducer.includes(feature) &&
    failed.every(({ key }) => key !== 'commit' && key !== 'topic')
  )
    return { state: 'works' };
  // A loss is always shown. Otherwise the first wrong response precedes what the client has made of it.
  const first =
    failed.find(({ consequence }) => consequence === 'lost') ??
    failed.find(({ followUpOf }) => !followUpOf) ??
    failed[0];
  if (!first) return { state: 'breaks', cause: reason };
  const { req, message, clause, consequence, exchange } = first;
  const diagnosis = ending?.cause ?? (consequence === 'error' ? 'refused' : undefined);
  return {
    state: 'breaks',
    cause: message,
    requirement: req,
    ...(diagnosis && { diagnosis }),
    ...(clause && { clause }),
    ...(consequence && { consequence }),
    ...(exchange && { exchange }),
  };
}

/** Builds the cells of the table of clients, client by client; nothing if no such case has a result. */
export function cellsOf(results: readonly CaseResult[]): ClientCell[] | undefined {
  const cells = results.flatMap((result) => cellOf(result) ?? []);
  if (cells.length === 0) return undefined;
  const shown = clientFeatures.filter((feature) => cells.some((cell) => cell.feature === feature));
  return knownClients
    .filter(({ name }) => cells.some(({ client }) => client === name))
    .flatMap((emulated) =>
      shown.map(
        (feature) =>
          cells.find((cell) => cell.client === emulated.name && cell.feature === feature) ??
          untestedCell(emulated, feature),
      ),
    );
}

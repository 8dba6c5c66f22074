/** Explains a feature: its APIs, prerequisites, chapters and first test. */

import { asTyped } from '../../conformance/driver/as-typed.ts';
import { readChapters } from '../../conformance/reports/traceability/sources.ts';
import type { ApiVersions } from '../../spec/features/define.ts';
import { type Feature, featureOf, features } from '../../spec/features/index.ts';
import { stages } from '../../spec/features/stages.ts';
import { requirementIds, requirements } from '../../spec/requirements/index.ts';
import { packageFolder } from '../tool.ts';
import { shownPath } from './code-lines.ts';
import { section, wrap } from './layout.ts';

/** Explains the feature with this id or title; no lines for any other word. */
export function featureLines(word: string): string[] {
  const feature = features.find(({ id, title }) => [id, title.toLowerCase()].includes(word.toLowerCase()));
  if (feature === undefined) return [];
  const { id, title, summary, needs, apis, furtherApis, chapters, firstTest } = feature;
  const count = requirementIds.filter(
    (each) => featureOf(each) === feature && !requirements[each].status,
  ).length;
  const stage = stages.findIndex((each) => each.features.includes(id)) + 1;
  const paths = readChapters(packageFolder).filter(({ slug }) => chapters.includes(slug));
  return [
    `The feature ${id}: ${title}, with ${count} requirements${stage > 0 ? `, in stage ${stage} of docs/guides/build-a-broker.md` : ''}`,
    '',
    wrap(summary),
    '',
    ...section('Prerequisites', needs),
    ...section('APIs, with the versions that common clients need', apiLines(apis)),
    ...section('Clients and tools also use', apiLines(furtherApis)),
    ...section(
      'Chapters',
      paths.map(({ path }) => shownPath(path)),
    ),
    ...section(
      'First test',
      firstTest
        ? [`${firstTest.case}: ${firstTest.requirement} ${requirements[firstTest.requirement].title}`]
        : [],
    ),
    ...section('Test it', firstTest ? [asTyped(`ktck run --select ${id}`)] : []),
  ];
}

/** Formats each API with its version. */
const apiLines = (apis: ApiVersions = {}): string[] =>
  Object.entries(apis).map(([api, version]) => `${api} v${version}`);

/** Lists the features that have an API, such as `transactions: v3`. */
export const featuresOfApi = (api: string): string[] =>
  features.flatMap(({ id, apis, furtherApis }: Feature) => {
    const version = apis?.[api] ?? furtherApis?.[api];
    return version === undefined ? [] : [`${id}: v${version}`];
  });

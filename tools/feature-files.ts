/**
 * `spec/features.json`, and the facts in the guide "Build a broker": each block between `<!-- stage N -->` or
 * `<!-- further features -->` and `<!-- end -->` is generated.
 */
import type { Chapter } from '../conformance/reports/traceability/model.ts';
import type { ApiVersions } from '../spec/features/define.ts';
import { type Feature, features } from '../spec/features/index.ts';
import { type Stage, selectFlags, stages } from '../spec/features/stages.ts';

/**
 * One line for each feature. Its requirements are named as in the source, so that a new one changes nothing
 * here.
 */
export const featuresJson = (): string =>
  `[\n${features.map((each) => `  ${JSON.stringify(each)}`).join(',\n')}\n]\n`;

export const buildGuidePath = 'docs/guides/build-a-broker.md';

export function withStageFacts(guide: string, chapters: readonly Chapter[]): string {
  const further = features.filter(
    ({ id, firstTest }) => firstTest && !stages.some((stage) => stage.features.includes(id)),
  );
  const blocks = [
    ...stages.map((stage, at) => [`stage ${at + 1}`, stageBlock(stage, at + 1, chapters)] as const),
    ['further features', featureTable(further, chapters)] as const,
  ];
  return blocks.reduce((text, [name, block]) => {
    const place = new RegExp(`(?<=<!-- ${name} -->\\n)[^]*?(?=<!-- end -->)`);
    if (!place.test(text))
      throw new Error(`${buildGuidePath} lacks the lines <!-- ${name} --> and <!-- end -->.`);
    return text.replace(place, () => `${block}\n`);
  }, guide);
}

function stageBlock(stage: Stage, number: number, chapters: readonly Chapter[]): string {
  const own = features.filter(({ id }) => stage.features.includes(id));
  return `## ${number}. ${stage.title}\n\n${featureTable(own, chapters)}\n\`\`\`sh\nktck run ${selectFlags(stage)}\n\`\`\``;
}

const apiList = (apis: ApiVersions): string =>
  Object.entries(apis)
    .map(([api, version]) => `${api}&nbsp;v${version}`)
    .join(', ');

function featureTable(some: readonly Feature[], all: readonly Chapter[]): string {
  const rows = some.map(({ id, summary, apis, furtherApis, chapters }) => {
    const links = chapters
      .flatMap((slug) => all.filter((chapter) => chapter.slug === slug))
      .map(({ title, path }) => `[${title}](../../${path})`);
    return `| \`${id}\` | ${summary} | ${apiList({ ...apis, ...furtherApis })} | ${links.join(', ')} |\n`;
  });
  return `| feature | meaning | APIs | chapters |\n|---|---|---|---|\n${rows.join('')}`;
}

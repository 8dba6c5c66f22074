/**
 * `spec/features.json`, and the facts in the guide "Build a broker": each block between `<!-- stage N -->`
 * and `<!-- end -->` is generated.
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
  return stages.reduce((text, stage, at) => {
    const name = `stage ${at + 1}`;
    const place = new RegExp(`(?<=<!-- ${name} -->\\n)[^]*?(?=<!-- end -->)`);
    if (!place.test(text))
      throw new Error(`${buildGuidePath} lacks the lines <!-- ${name} --> and <!-- end -->.`);
    return text.replace(place, () => `${stageBlock(stage, at + 1, chapters)}\n`);
  }, guide);
}

function stageBlock(stage: Stage, number: number, chapters: readonly Chapter[]): string {
  const own = features.filter(({ id }) => stage.features.includes(id));
  return `## ${number}. ${stage.title}\n\n${featureList(own, chapters)}\n\`\`\`sh\nktck run ${selectFlags(stage)}\n\`\`\``;
}

const apiList = (apis: ApiVersions): string =>
  Object.entries(apis)
    .map(([api, version]) => `${api}&nbsp;v${version}`)
    .join(', ');

/** Lists features, each with its summary, its APIs and its chapters. */
function featureList(some: readonly Feature[], all: readonly Chapter[]): string {
  const items = some.map(({ id, summary, apis, furtherApis, chapters }) => {
    const needed = apiList({ ...apis, ...furtherApis });
    const links = chapters
      .flatMap((slug) => all.filter((chapter) => chapter.slug === slug))
      .map(({ title, path }) => `[${title}](../../${path})`);
    return `- \`${id}\`: ${summary}${needed && ` APIs: ${needed}.`} See ${links.join(', ')}.\n`;
  });
  return items.join('');
}

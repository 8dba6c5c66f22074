/**
 * TypeDoc with the conventions of this project: module comments with labels, `@requirement` as links, code
 * pages by folder.
 *
 * Shape   `documentCode` converts, validates and renders; it returns where each export is documented.
 * Errors  any warning of TypeDoc (a dead link above all) throws after all of them were printed.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  Application,
  Comment,
  type CommentDisplayPart,
  type Context,
  Converter,
  type DeclarationReflection,
  DefaultTheme,
  DocumentReflection,
  type NavigationElement,
  type ProjectReflection,
  type Reflection,
  ReflectionKind,
  RendererEvent,
  StructureRouter,
  TSConfigReader,
  TypeDocReader,
} from 'typedoc';
import { nameLongUnions } from './named-unions.ts';
import { sidebar } from './navigation.ts';
import {
  apiGroups,
  apiHeading,
  apiSlug,
  documentPackage,
  exportsOf,
  isOfPackage,
  orderExports,
} from './package-api.ts';
import { entries, type SitePage } from './site-page.ts';

/**
 * Pages stand under their `slug`, the exports of the package under `api/`, and modules under `code/`, as
 * their folders do.
 */
class SiteRouter extends StructureRouter {
  protected override getIdealBaseName(reflection: Reflection): string {
    if (reflection instanceof DocumentReflection)
      return String(reflection.frontmatter.slug ?? reflection.name);
    const name = super.getIdealBaseName(reflection);
    return isOfPackage(reflection) ? name.replace(/^[^/]+/, apiSlug) : `code/${name}`;
  }
}

/** TypeDoc's theme with the sidebar of this site. */
const siteTheme = (pages: readonly SitePage[]): typeof DefaultTheme =>
  class extends DefaultTheme {
    override buildNavigation(project: ProjectReflection): NavigationElement[] {
      const groups = new Map(super.buildNavigation(project).map(({ text, children }) => [text, children]));
      const api = groups.get(apiHeading)?.[0];
      return sidebar(pages, {
        exports: api ? [{ ...api, text: 'Overview' }, ...(api.children ?? [])] : [],
        modules: groups.get('Modules') ?? [],
      });
    }
  };

/** The exports of the package. */
export interface DocumentedExports {
  /** As the compiler knows them. */
  readonly names: readonly string[];
  readonly pages: readonly { readonly name: string; readonly url: string }[];
}

const label = /^(Shape|Units|Errors|Source|Rules|OURS|Method|Goal|Why|Note)\s+(?=\S)/;

/**
 * The opening comment of a file as Markdown: its labelled lines become a list, and what is indented before
 * them stays code.
 */
export function moduleComment(source: string): string | undefined {
  const body = /^(?:#![^\n]*\n)?\s*\/\*\*([\s\S]*?)\*\//.exec(source)?.[1];
  if (body === undefined) return undefined;
  let isListed = false;
  const lines = body.split('\n').map((line) => {
    const bare = line.replace(/^\s*\* ?/, '').trimEnd();
    const begins = label.test(bare);
    isListed = isListed ? begins || bare !== '' : begins;
    if (begins) return bare.replace(label, (_, word: string) => `- **${word}** `);
    return isListed ? `  ${bare.trim()}` : bare;
  });
  return lines.join('\n').trim();
}

function nameModules(root: string, project: ProjectReflection): void {
  const modules = project.getReflectionsByKind(ReflectionKind.Module) as DeclarationReflection[];
  for (const one of modules) {
    const path = `${one.name}.ts`;
    if (one.comment || !existsSync(join(root, path))) continue;
    const text = moduleComment(readFileSync(join(root, path), 'utf8'));
    if (text) one.comment = new Comment([{ kind: 'text', text }]);
  }
}

/** `@requirement PRD-001 PRD-002` becomes links to the pages of both. */
function linkRequirements(project: ProjectReflection): void {
  const linked = (part: CommentDisplayPart): CommentDisplayPart =>
    part.kind === 'text'
      ? {
          ...part,
          text: part.text.replace(/\b[A-Z]{3,5}-\d{3}\b/g, (id) => `[${id}](page:requirements/${id})`),
        }
      : part;
  for (const reflection of Object.values(project.reflections)) {
    for (const tag of reflection.comment?.blockTags ?? []) {
      if (tag.tag === '@requirement') tag.content = tag.content.map(linked);
    }
  }
}

export interface SiteSources {
  readonly root: string;
  readonly documents: readonly string[];
  readonly readme: string;
  readonly pages: readonly SitePage[];
  readonly out: string;
  /** Without it only one small file is documented. */
  readonly hasCode: boolean;
  /** Called when the code has been read, and the rendering begins. */
  readonly onRender: () => void;
}

/** Converts the code, adds the documents, renders both into `out`. */
export async function documentCode({
  root,
  documents,
  readme,
  pages,
  out,
  hasCode,
  onRender,
}: SiteSources): Promise<DocumentedExports> {
  const app = await Application.bootstrapWithPlugins(
    {
      options: join(root, 'typedoc.json'),
      tsconfig: join(root, hasCode ? 'tsconfig.json' : 'docs/builder/without-code.tsconfig.json'),
      ...(hasCode ? {} : { entryPoints: [join(root, 'spec/requirements/define.ts')] }),
      groupOrder: [...entries, ...apiGroups, 'Modules', '*'],
      logLevel: 'Warn',
      displayBasePath: root,
      router: 'kafka-tck',
      theme: 'kafka-tck',
      projectDocuments: [...documents],
      readme,
    },
    [new TypeDocReader(), new TSConfigReader()],
  );
  app.options.setValue('blockTags', [...app.options.getValue('blockTags'), '@requirement']);
  app.renderer.defineRouter('kafka-tck', SiteRouter);
  app.renderer.defineTheme('kafka-tck', siteTheme(pages));

  let names: readonly string[] = [];
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, (context: Context) => {
    const introduction = moduleComment(readFileSync(join(root, 'index.ts'), 'utf8')) ?? '';
    nameModules(root, context.project);
    if (hasCode) names = documentPackage(context, introduction);
    nameLongUnions(context);
    linkRequirements(context.project);
  });
  const project = await app.convert();
  if (!project) throw new Error('TypeDoc could not read the code: see above.');
  orderExports(project);
  app.validate(project);

  // TypeDoc discards its router when the rendering is over.
  let exportPages: DocumentedExports['pages'] = [];
  app.renderer.on(RendererEvent.END, () => {
    const router = app.renderer.router!;
    exportPages = exportsOf(project).map(({ name, declared }) => ({
      name,
      url: router.getFullUrl(declared),
    }));
  });
  onRender();
  await app.generateDocs(project, out);
  const { errorCount, warningCount } = app.logger;
  if (errorCount + warningCount > 0) {
    throw new Error(`The site has ${errorCount} errors and ${warningCount} warnings: see above.`);
  }
  return { names, pages: exportPages };
}

/**
 * The exports of the package as a part of the site: an overview by task, and a page for each export.
 *
 * Errors  throws if an export has no page or no summary.
 */
import {
  Comment,
  CommentTag,
  type Context,
  type DeclarationReflection,
  type ProjectReflection,
  type ReferenceReflection,
  type Reflection,
  ReflectionKind,
} from 'typedoc';

export const apiSlug = 'api';
export const apiHeading = 'API';
const packageName = 'kafka-tck';

/** The first pattern that matches the file of an export decides its group. */
const groupsByFile: readonly (readonly [group: string, file: RegExp])[] = [
  ['Start a cluster', /^reference\//],
  ['Use the fixtures: kafka-tck/fixtures', /^conformance\/wire\/typed-/],
  ['Write a property: kafka-tck/properties', /^conformance\/properties\/|check-model/],
  ['Run the cases in your tests', /^cli\//],
  ['Write a case', /^conformance\/(?!driver\/(subject|library))|error-codes/],
  ['Write an adapter', /^(adapters|conformance)\//],
  ['Read the requirements', /./],
];

export const apiGroups: readonly string[] = groupsByFile.map(([group]) => group);

export const isApiUrl = (url: string): boolean => url.split(/[./]/)[0] === apiSlug;

export const isOfPackage = (reflection: Reflection): boolean =>
  reflection.kindOf(ReflectionKind.Module)
    ? reflection.name === packageName
    : reflection.parent !== undefined && isOfPackage(reflection.parent);

const hasSummary = (exported: DeclarationReflection): boolean =>
  [exported, ...(exported.signatures ?? [])].some(({ comment }) => comment?.summary.length);

function putInGroup(reflection: Reflection, group: string): void {
  reflection.comment ??= new Comment();
  reflection.comment.blockTags.push(new CommentTag('@group', [{ kind: 'text', text: group }]));
}

/**
 * TypeDoc documents an export in the module that declares it, and links to it from `index.ts`. This turns the
 * link around.
 */
function moveToPackage(link: ReferenceReflection, entry: DeclarationReflection): void {
  const target = link.getTargetReflectionDeep() as DeclarationReflection;
  const home = target.parent as DeclarationReflection;
  const exporter = link.parent as DeclarationReflection;
  if (!home.kindOf(ReflectionKind.Module)) return;
  exporter.removeChild(link);
  home.removeChild(target);
  [link.parent, target.parent] = [home, entry];
  [link.name, target.name] = [target.name, link.name];
  entry.addChild(target);
  home.addChild(link);
}

/**
 * Call it when the code has been read and the modules have their comments. `introduction` is the opening
 * comment of `index.ts`. Returns the names of the exports.
 */
export function documentPackage(context: Context, introduction: string): string[] {
  const entry = context.project.getChildByName(['index']) as DeclarationReflection;
  entry.name = packageName;
  entry.comment = new Comment([{ kind: 'text', text: introduction.replace('@example', '') }]);
  putInGroup(entry, apiHeading);
  const others = ['fixtures', 'properties'].map(
    (name) => context.project.getChildByName([name]) as DeclarationReflection,
  );
  const links = [entry, ...others].flatMap(({ children }) =>
    children!.filter((child) => child.isReference()),
  );
  for (const link of links) moveToPackage(link, entry);
  const exported = [entry, ...others].flatMap((one) => [
    ...context.getSymbolFromReflection(one)!.exports!.keys(),
  ]);
  for (const other of others) context.project.removeReflection(other);
  const lacking = exported.filter((name) => !entry.children!.some((child) => child.name === name));
  if (lacking.length > 0) throw new Error(`These exports have no page: ${lacking.join(', ')}`);
  // A whole module that is exported stays a link.
  for (const link of entry.children!.filter((child) => child.isReference()))
    link.comment = new Comment(link.getTargetReflectionDeep().comment?.summary);
  const unexplained = entry.children!.filter((child) => !hasSummary(child)).map(({ name }) => name);
  if (unexplained.length > 0) throw new Error(`These exports have no summary: ${unexplained.join(', ')}`);
  for (const child of entry.children!) {
    const declared = child.isReference() ? child.getTargetReflectionDeep() : child;
    const file = context.project.getSymbolIdFromReflection(declared)!.packagePath;
    putInGroup(child, groupsByFile.find(([, pattern]) => pattern.test(file))![0]);
  }
  return exported.map(String);
}

/** Lists the exports, each with the reflection that has its page. */
export function exportsOf(project: ProjectReflection): { name: string; declared: Reflection }[] {
  const entry = project.getChildByName([packageName]) as DeclarationReflection | undefined;
  return (entry?.children ?? []).map((child) => ({
    name: child.name,
    declared: child.isReference() ? child.getTargetReflectionDeep() : child,
  }));
}

/** In each group the exports with an example come first, then the other values, then the types. */
export function orderExports(project: ProjectReflection): void {
  const rankOf = (child: Reflection): number => {
    const described = [child, ...((child as DeclarationReflection).signatures ?? [])];
    if (described.some(({ comment }) => comment?.getTag('@example'))) return 0;
    return child.kindOf([ReflectionKind.Interface, ReflectionKind.TypeAlias]) ? 2 : 1;
  };
  const entry = project.getChildByName([packageName]) as DeclarationReflection | undefined;
  for (const { children } of entry?.groups ?? []) children.sort((a, b) => rankOf(a) - rankOf(b));
}

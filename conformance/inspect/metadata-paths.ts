/**
 * Finds entries in a tree of metadata by their paths.
 *
 * Shape   `*` and `?` stand for parts of one name. Paths of kafka-metadata-shell work too: their parts
 *         `image`, `byName` and `byId` are skipped, so `/image/topics/byName/orders` finds `/topics/orders`.
 *         After `byId` a topic can be named by its id.
 * Errors  none: a path that leads nowhere finds nothing.
 * Source  kafka@1eb7644:shell/src/main/java/org/apache/kafka/shell/glob/GlobVisitor.java
 */
import { Directory, type Entry } from './metadata-directory.ts';

export interface FoundEntry {
  readonly path: string;
  readonly entry: Entry;
}

export function findEntries(root: Directory, path: string): readonly FoundEntry[] {
  const parts = path.split('/').filter((part) => part !== '' && part !== '.');
  const own = parts.filter((part, at) => !isPassedOver(part, at, parts));
  let found: readonly FoundEntry[] = [{ path: '/', entry: root }];
  for (const part of own) found = found.flatMap((each) => below(each, part, parts.includes('byId')));
  return found;
}

const isPassedOver = (part: string, at: number, parts: readonly string[]): boolean =>
  (part === 'image' && at === 0) ||
  (/^by(Name|Id)$/.test(part) && /^(topics|acls)$/.test(parts[at - 1] ?? ''));

function below({ path, entry }: FoundEntry, part: string, isById: boolean): FoundEntry[] {
  if (!(entry instanceof Directory)) return [];
  const pattern = patternOf(part);
  return entry.names.flatMap((name) => {
    const inner = entry.get(name) as Entry;
    const isNamed = pattern.test(name) || (isById && inner instanceof Directory && inner.get('id') === part);
    return isNamed ? [{ path: `${path === '/' ? '' : path}/${name}`, entry: inner }] : [];
  });
}

/** `*` and `?` are wildcards. Unlike in a glob, they match a leading dot too, and brackets are text. */
const patternOf = (part: string): RegExp =>
  new RegExp(`^${RegExp.escape(part).replaceAll('\\*', '.*').replaceAll('\\?', '.')}$`, 's');

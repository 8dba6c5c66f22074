/**
 * The citations of Apache Kafka's source in requirements: their form, and whether a file declares their
 * symbol. Pure functions.
 *
 * Shape   `kafka@4.3.1:storage/src/main/java/…/UnifiedLog.java#roll`. The path is that in Kafka's repository
 *         at the tag of the release. The symbol is optional, and may name its class first.
 */
import { specifiedReleases } from '../../spec/protocol/releases.ts';
import type { Requirement } from '../../spec/requirements/define.ts';

export interface Citation {
  readonly release: string;
  /** The folder of the module in Kafka's repository, such as `core` or `storage/api`. */
  readonly module: string;
  /** The path of the file in the source jar of the module. */
  readonly file: string;
  /** The names in the symbol, the outermost first. */
  readonly names: readonly string[];
}

const form =
  /^kafka@([\d.]+):([\w/-]+)\/src\/main\/(?:java|scala|resources)\/([\w/]+\.\w+)(?:#(\w+(?:\.\w+)*))?$/;

/** Returns the sources of the requirements that cite Kafka's code, each with the id of its requirement. */
export const citedCode = (
  requirements: Readonly<Record<string, Pick<Requirement, 'source'>>>,
): { id: string; source: string }[] =>
  Object.entries(requirements).flatMap(([id, { source: sources }]) =>
    sources.filter((source) => source.startsWith('kafka@')).map((source) => ({ id, source })),
  );

/** Returns the parts of a citation, or `undefined` unless it names a source file of a specified release. */
export function parseCitation(source: string): Citation | undefined {
  const [, release, module, file, symbol] = form.exec(source) ?? [];
  if (!specifiedReleases.some((each) => each === release)) return undefined;
  return { release: release!, module: module!, file: file!, names: symbol?.split('.') ?? [] };
}

/** Returns a sentence for each citation that names no source file of a specified release. */
export const malformedCitations = (requirements: Parameters<typeof citedCode>[0]): string[] =>
  citedCode(requirements)
    .filter(({ source }) => parseCitation(source) === undefined)
    .map(
      ({ id, source }) =>
        `${id} cites ${source}, which is no source file of ${specifiedReleases.join(' or ')}`,
    );

/** Whether Java or Scala code declares a type, method or field. A call or a comment does not count. */
export function declares(code: string, name: string): boolean {
  const withoutComments = code.replace(/^\s*(?:\/\/|\/?\*).*$/gm, '');
  const afterKeyword = String.raw`\b(?:class|interface|enum|record|object|trait|def|val|var) ${name}\b`;
  const afterJavaType = String.raw`^ *(?!return\b|throw\b|new\b|else\b|case\b)[\w<][\w<>\[\]?,. ]*[\w>\]](?<!\bnew) ${name}(?:\(| =|;)`;
  const enumConstant = String.raw`^ *(?=[A-Z_\d]+\b)${name}[(,;]`;
  return new RegExp([afterKeyword, afterJavaType, enumConstant].join('|'), 'm').test(withoutComments);
}

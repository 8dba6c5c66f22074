/**
 * Copies the functions that the tours of "Read the reference broker" show from their source files.
 *
 * Errors  throws if a file is missing, or does not have exactly one declaration of the name.
 */
import ts from 'typescript';
import { stepPattern, toursPath } from '../conformance/reports/traceability/tours.ts';

/** Returns the names that a top-level statement declares, and those of the members of a class. */
function declarationsIn(statement: ts.Statement): [name: string, node: ts.Node][] {
  if (ts.isFunctionDeclaration(statement)) return [[statement.name!.text, statement]];
  if (ts.isVariableStatement(statement))
    return statement.declarationList.declarations.map(({ name }) => [name.getText(), statement]);
  if (!ts.isClassDeclaration(statement)) return [];
  return statement.members
    .filter(ts.isMethodDeclaration)
    .map((method) => [`${statement.name!.text}.${method.name.getText().replace('#', '')}`, method]);
}

/**
 * Returns a whole function, constant or method with its doc comment. A method is named `Class.method`,
 * without the `#` of a private one, and loses the indentation of its class.
 */
export function declarationText(path: string, source: string, name: string): string {
  const file = ts.createSourceFile(path, source, ts.ScriptTarget.Latest, true);
  const found = file.statements.flatMap(declarationsIn).filter(([declared]) => declared === name);
  if (found.length !== 1)
    throw new Error(`${toursPath} shows ${name}, but ${path} has ${found.length} declarations of that name.`);

  const [, node] = found[0]!;
  const start = node.getStart();
  const comment = ts.getLeadingCommentRanges(source, node.pos)?.at(-1);
  const begin = comment && /^\n *$/.test(source.slice(comment.end, start)) ? comment.pos : start;
  const indent = source.slice(source.lastIndexOf('\n', begin) + 1, begin);
  return source.slice(begin, source.indexOf('\n', node.end)).replaceAll(`\n${indent}`, '\n');
}

/** Fills the code block of each step with the declaration that its paragraph links to. */
export const withTourCode = (guide: string, read: (path: string) => string | undefined): string =>
  guide.replace(stepPattern, (_, paragraph: string, name: string, path: string) => {
    const source = read(path);
    if (source === undefined) throw new Error(`${toursPath} shows ${name} of ${path}, which does not exist.`);
    return `${paragraph}\n\`\`\`ts\n${declarationText(path, source, name)}\n\`\`\`\n`;
  });

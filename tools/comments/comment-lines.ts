/** Finds the comments of a source file. */
import ts from 'typescript';

/** A line that ends with a comment, or lies inside one. */
export interface CommentLine {
  /** The column at which the comment begins. It is 0 if the comment began on an earlier line. */
  readonly column: number;
  readonly isBlock: boolean;
}

/** The lines with a comment at their end, by their index. */
export const commentLines = (path: string, source: string): Map<number, CommentLine> =>
  /\.(tsx?|[cm]js)$/.test(path) ? parsedComments(path, source) : commentsOnOwnLines(path, source);

/** Finds the lines that begin with the mark of a comment, for the languages without a parser here. */
function commentsOnOwnLines(path: string, source: string): Map<number, CommentLine> {
  const mark = /\.(py|sh)$/.test(path) ? /^\s*# / : /^\s*(\/\/|\/\*|\* )/;
  const found = new Map<number, CommentLine>();
  for (const [index, line] of source.split('\n').entries())
    if (mark.test(line)) found.set(index, { column: 0, isBlock: /^\s*\/?\*/.test(line) });
  return found;
}

/** Uses TypeScript's parser, so that text in a string is never taken for a comment. */
function parsedComments(path: string, source: string): Map<number, CommentLine> {
  const file = ts.createSourceFile(path, source, {
    languageVersion: ts.ScriptTarget.Latest,
    jsDocParsingMode: ts.JSDocParsingMode.ParseNone,
  });
  const found = new Map<number, CommentLine>();

  const record = (start: number, end: number, kind: ts.CommentKind): void => {
    if (source[end] !== '\n') return;
    const first = file.getLineAndCharacterOfPosition(start);
    const last = file.getLineAndCharacterOfPosition(end);
    const isBlock = kind === ts.SyntaxKind.MultiLineCommentTrivia;
    for (let line = first.line; line <= last.line; line++)
      found.set(line, { column: line === first.line ? first.character : 0, isBlock });
  };

  const visit = (node: ts.Node): void => {
    if (ts.isToken(node) && !ts.isJsxText(node)) {
      ts.forEachTrailingCommentRange(source, node.pos, record);
      ts.forEachLeadingCommentRange(source, node.pos, record);
    }
    node.getChildren(file).forEach(visit);
  };
  visit(file);
  return found;
}

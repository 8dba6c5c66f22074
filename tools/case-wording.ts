/**
 * Removes from the code of a case the texts that only reports show, so that rewording them causes no run.
 *
 * Shape   these are the reason for the case and the descriptions of checks, waits and endings. Expressions in them stay.
 *         No verdict depends on these texts, but reports rank and group failures by them (conformance/reports/quoted-texts.test.ts).
 */
import ts from 'typescript';

/** By function, the position of its description among the arguments. */
const descriptionAt: ReadonlyMap<string, number> = new Map([
  ['expect', 2],
  ['expectFrame', 3],
  ['expectResponse', 3],
  ['holds', 1],
  ['preparation', 0],
  ['promised', 1],
  ['unexpected', 1],
  ['untestable', 0],
]);

const propertyOf = ({ properties }: ts.ObjectLiteralExpression, wanted: string) =>
  properties.find(({ name }) => name !== undefined && ts.isIdentifier(name) && name.text === wanted);

function descriptionIn(node: ts.Node): ts.Expression | undefined {
  if (ts.isObjectLiteralExpression(node) && (propertyOf(node, 'id') || propertyOf(node, 'checks'))) {
    const why = propertyOf(node, 'why');
    return why && ts.isPropertyAssignment(why) ? why.initializer : undefined;
  }
  if (!ts.isCallExpression(node)) return undefined;
  const callee = ts.isPropertyAccessExpression(node.expression) ? node.expression.name : node.expression;
  // The bundler appends a number to names that occur in several files.
  const at = ts.isIdentifier(callee) ? descriptionAt.get(callee.text.replace(/\d+$/, '')) : undefined;
  return at === undefined ? undefined : node.arguments[at];
}

function textsOf(node: ts.Expression): ts.Node[] {
  if (ts.isStringLiteralLike(node)) return [node];
  if (ts.isTemplateExpression(node)) return [node.head, ...node.templateSpans.map(({ literal }) => literal)];
  return ts.isConditionalExpression(node) ? [node.whenTrue, node.whenFalse].flatMap(textsOf) : [];
}

const stripped = new Map<string, string>();

/** Parses each code once, because many products and mutants share a case. */
export function withoutWording(code: string): string {
  if (!stripped.has(code)) stripped.set(code, strip(code));
  return stripped.get(code)!;
}

function strip(code: string): string {
  const texts: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    const description = descriptionIn(node);
    if (description) texts.push(...textsOf(description));
    ts.forEachChild(node, visit);
  };
  visit(ts.createSourceFile('case.js', code, ts.ScriptTarget.Latest));
  texts.sort((a, b) => a.pos - b.pos);
  const starts = [0, ...texts.map(({ end }) => end)];
  return starts.map((start, at) => code.slice(start, texts[at]?.pos)).join('""');
}

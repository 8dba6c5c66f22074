/** JSON for generated files, with one line for each item, so that a diff shows which items have changed. */

/** Items are the values `depth` levels below the root, and all lists of plain values. */
export const jsonLines = (value: unknown, depth: number): string =>
  `${textOf(JSON.parse(JSON.stringify(value)), depth, '')}\n`;

const isNested = (value: unknown): value is object => typeof value === 'object' && value !== null;

function textOf(value: unknown, depth: number, indent: string): string {
  if (depth === 0 || !isNested(value)) return JSON.stringify(value);
  const isList = Array.isArray(value);
  if (isList ? !value.some(isNested) : Object.keys(value).length === 0) return JSON.stringify(value);
  const inner = `${indent}  `;
  const lines = Object.entries(value).map(
    ([key, item]) => `${inner}${isList ? '' : `${JSON.stringify(key)}: `}${textOf(item, depth - 1, inner)}`,
  );
  return `${isList ? '[' : '{'}\n${lines.join(',\n')}\n${indent}${isList ? ']' : '}'}`;
}

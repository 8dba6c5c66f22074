/**
 * Carries the comments of a YAML file over to the document that replaces it. A comment is removed with its
 * item.
 */
import { type Document, isMap, isNode, isSeq, type Node } from 'yaml';

/**
 * Copies the comments of one YAML document to the same places in another. `identityKeys` are the keys by
 * which a map in a list is recognised.
 */
export function copyComments(from: Document, to: Document, identityKeys: readonly string[]): void {
  const identityOf = (item: unknown): string =>
    JSON.stringify(isMap(item) ? identityKeys.map((key) => item.get(key)) : item);

  function copy(former: unknown, node: unknown): void {
    if (!isNode(former) || !isNode(node)) return;
    addComments(former, node);
    if (isMap(former) && isMap(node))
      for (const { key, value } of former.items) {
        const pair = node.items.find((each) => String(each.key) === String(key));
        copy(key, pair?.key);
        copy(value, pair?.value);
      }
    if (isSeq(former) && isSeq(node)) {
      const items = new Map(node.items.map((item) => [identityOf(item), item]));
      for (const item of former.items) copy(item, items.get(identityOf(item)));
    }
  }

  to.commentBefore = from.commentBefore;
  to.comment = from.comment;
  copy(from.contents, to.contents);
}

/** Adds the comments of one YAML node, and the blank line before it, to another. */
function addComments(former: Node, node: Node): void {
  // The parser attaches the comment above the first item to the whole list. Move it to that item, so that it
  // disappears with the item.
  const [first] = isSeq(former) ? former.items : [];
  const below = isNode(first) ? first : node;
  if (former.commentBefore) below.commentBefore = joined(below.commentBefore, former.commentBefore);
  if (former.comment) node.comment = joined(node.comment, former.comment);
  if (former.spaceBefore) node.spaceBefore = true;
}

/** Joins two comments with a line break. */
const joined = (first: string | null | undefined, second: string): string =>
  first ? `${first}\n${second}` : second;

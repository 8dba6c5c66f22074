/** Finds tagged fields that a response has although its definition gives them only to other versions. */
import { decodeResponse } from './request.ts';
import { type Field, messageOf } from './schema.ts';
import type { Tree } from './tree.ts';

function misplacedIn(fields: readonly Field[], struct: Tree): string[] {
  const unknown = (struct.unknownTags ?? []) as readonly Tree[];
  return fields.flatMap(({ key, tag, fields: nested }) => {
    if (unknown.some((each) => each.tag === tag)) return [key];
    return nested ? [struct[key] ?? []].flat().flatMap((row) => misplacedIn(nested, row as Tree)) : [];
  });
}

/** Returns the names of the misplaced tagged fields in a response. */
export function misplacedTags(api: string, version: number, frame: Uint8Array): string[] {
  const { body, unknownTags } = decodeResponse(api, version, frame);
  const struct = { ...body, unknownTags: unknownTags.body.map(({ tag }) => ({ tag })) };
  return misplacedIn(messageOf(`${api}Response`).fields, struct);
}

/**
 * Adds the types of each API to a function that sends untyped requests, and chooses the version if a case
 * names none.
 */
import type { Api, RequestOf, ResponseOf } from '../../wire/messages.ts';
import type { Tree } from '../../wire/tree.ts';
import { CaseEnded } from '../endings.ts';
import { onlyRemovedVersions } from '../subject/ranges.ts';
import type { Session } from '../subject/session.ts';
import type { RequestOptions } from './replies.ts';

/**
 * Sends a request with typed fields and returns its typed response. Without a version it uses the highest
 * common one.
 */
export interface Call {
  <Name extends Api>(
    api: Name,
    version: number,
    body: RequestOf<Name>,
    options?: RequestOptions,
  ): Promise<ResponseOf<Name>>;
  <Name extends Api>(api: Name, body: RequestOf<Name>, options?: RequestOptions): Promise<ResponseOf<Name>>;
}

type Request = (api: string, version: number, body: Tree, options?: RequestOptions) => Promise<Tree>;
type Rest = [version: number, body: Tree, options?: RequestOptions] | [body: Tree, options?: RequestOptions];

/** From these versions on, later ones take the same requests and mean the same. */
const compatibleFrom: Readonly<Record<string, number>> = {
  CreateTopics: 4,
  InitProducerId: 4,
  ListOffsets: 7,
  Metadata: 8,
};

/**
 * The highest common version, at most `atMost`, or else a later one that is compatible. Ends the case as
 * inapplicable if there is none.
 */
export function highestVersion(
  session: Pick<Session, 'common' | 'advertised' | 'release'>,
  api: string,
  atMost = Number.MAX_SAFE_INTEGER,
): number {
  const range = session.common(api);
  if (range && range.min <= atMost) return Math.min(range.max, atMost);
  if (range && atMost >= (compatibleFrom[api] ?? Number.POSITIVE_INFINITY)) return range.min;
  const limit = atMost === Number.MAX_SAFE_INTEGER ? '' : ` up to v${atMost}`;
  const reason = onlyRemovedVersions(session, api) ?? `the subject offers no version of ${api}${limit}`;
  throw new CaseEnded({ kind: 'inapplicable', reason });
}

/** Wraps an untyped request function as a `Call`, which asks `versionOf` if it is given no version. */
export function typedCall(request: Request, versionOf: (api: string) => number): Call {
  const call = async (api: string, ...rest: Rest): Promise<Tree> => {
    const withVersion = typeof rest[0] === 'number' ? rest : [versionOf(api), ...rest];
    return await request(api, ...(withVersion as [number, Tree, RequestOptions?]));
  };
  return call as Call;
}

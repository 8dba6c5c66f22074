/**
 * What CreateAcls and DeleteAcls ask of the place where ACLs are stored: the metadata log, or ZooKeeper.
 *
 * Errors  per ACL or filter, as values.
 * Source  kafka@4.3.1:metadata/src/main/java/org/apache/kafka/controller/AclControlManager.java#deleteAcls
 */
import { errorCodes } from '../../../spec/protocol/errors.ts';
import { type Acl, type AclFilter, checkFilter, matches } from './acl.ts';
import type { AclIndex } from './acl-index.ts';

export interface AclResult {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export interface Deletion<Stored extends Acl = Acl> extends AclResult {
  readonly acls: readonly Stored[];
}

/** Each call is answered once, with a result for each entry. */
export interface AclStore {
  /** The ACLs are valid. One that exists already succeeds. */
  create(acls: readonly Acl[], reply: (results: readonly AclResult[]) => void): void;
  delete(filters: readonly AclFilter[], reply: (results: readonly Deletion[]) => void): void;
}

export const SUCCESS: AclResult = { errorCode: errorCodes.NONE, errorMessage: null };

/** One request creates or deletes at most so many. An ACL counts once for each filter that matches it. */
export const MAX_ACLS_PER_REQUEST = 10_000;

/**
 * OURS: a request keeps the node busy for a fraction of a second at most. Only filters that match little of
 * what they name come near it.
 */
const MAX_COMPARED_ACLS = 2_000_000;

/**
 * What each filter deletes. Filters do not see each other, so two of them may list one ACL.
 * @requirement ACL-023
 */
export function deletionsOf<Stored extends Acl>(
  filters: readonly AclFilter[],
  stored: AclIndex<Stored>,
): Deletion<Stored>[] {
  let room = MAX_ACLS_PER_REQUEST;
  let compared = 0;
  return filters.map((filter) => {
    const error = checkFilter(filter);
    if (error !== undefined) return refused(error);
    if (compared > MAX_COMPARED_ACLS)
      return refused(
        `The filters before this one were compared with more than ${MAX_COMPARED_ACLS} ACLs. Send it in another request.`,
      );
    const acls: Stored[] = [];
    for (const acl of stored.candidatesOf(filter)) {
      compared++;
      if (matches(filter, acl)) acls.push(acl);
      if (acls.length > room) return refused(`A request can delete at most ${MAX_ACLS_PER_REQUEST} ACLs.`);
    }
    room -= acls.length;
    return { ...SUCCESS, acls };
  });
}

const refused = (errorMessage: string): Deletion<never> => ({
  errorCode: errorCodes.INVALID_REQUEST,
  errorMessage,
  acls: [],
});

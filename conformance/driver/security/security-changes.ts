/**
 * Remembers the ACLs, quotas and SCRAM credentials that a case has set, so that the runner can remove them
 * after it.
 *
 * Shape   `note` sees each request of the case; `removals` are the requests that undo them.
 */
import type { Tree } from '../../wire/tree.ts';
import { asList } from '../client/destinations.ts';

/**
 * In each enumeration of an ACL, 0 is unknown and 1 is "any"; the pattern type 2 is "match". As a filter they
 * would match other ACLs.
 */
const any = 1;
const literal = 3;
const prefixed = 4;

export interface Removal {
  readonly api: string;
  readonly body: Tree;
}

export class SecurityChanges {
  readonly #acls = new Map<string, Tree>();
  readonly #quotas = new Map<string, Tree>();
  readonly #credentials = new Map<string, Tree>();

  /**
   * Whether the case has set a quota. Then it is about throttling, which the client must not hide from it.
   */
  get hasQuotas(): boolean {
    return this.#quotas.size > 0;
  }

  /** Remembers the ACLs, quotas and SCRAM credentials that a request sets. */
  note(api: string, body: Tree): void {
    const keep = (rows: Map<string, Tree>, row: Tree): void => void rows.set(JSON.stringify(row), row);
    if (api === 'CreateAcls')
      for (const acl of asList(body.creations).filter(isDefinite)) keep(this.#acls, filterFor(acl));
    if (api === 'AlterUserScramCredentials')
      for (const { name = '', mechanism = 0 } of asList(body.upsertions))
        keep(this.#credentials, { name, mechanism });
    if (api !== 'AlterClientQuotas' || body.validateOnly === true) return;
    for (const { entity = [], ops } of asList(body.entries))
      for (const { key = '' } of asList(ops).filter(({ remove }) => remove !== true))
        keep(this.#quotas, { entity, ops: [{ key, value: 0, remove: true }] });
  }

  /**
   * The requests that undo all noted changes. A request may name an entity or user only once, so each quota
   * and credential has its own.
   */
  get removals(): Removal[] {
    const filters = [...this.#acls.values()];
    return [
      ...[...this.#quotas.values()].map((entry) => ({
        api: 'AlterClientQuotas',
        body: { entries: [entry] },
      })),
      ...[...this.#credentials.values()].map((deletion) => ({
        api: 'AlterUserScramCredentials',
        body: { deletions: [deletion], upsertions: [] },
      })),
      ...(filters.length > 0 ? [{ api: 'DeleteAcls', body: { filters } }] : []),
    ];
  }
}

/** Whether an ACL has no code for "unknown", "any" or "match", so that as a filter it matches only itself. */
const isDefinite = ({
  resourceType,
  resourcePatternType = literal,
  operation,
  permissionType,
}: Tree): boolean =>
  [resourceType, operation, permissionType].every((code) => Number(code) > any) &&
  (resourcePatternType === literal || resourcePatternType === prefixed);

/** Builds the DeleteAcls filter for exactly this ACL. */
const filterFor = (acl: Tree): Tree => ({
  resourceTypeFilter: acl.resourceType!,
  resourceNameFilter: acl.resourceName ?? '',
  patternTypeFilter: acl.resourcePatternType ?? literal,
  principalFilter: acl.principal ?? '',
  hostFilter: acl.host ?? '',
  operation: acl.operation!,
  permissionType: acl.permissionType!,
});

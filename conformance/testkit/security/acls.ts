/**
 * ACLs for cases: they are created and deleted by the case's own client, which may do everything.
 *
 *     const acls = new Acls(context);
 *     await acls.set(allow(ann, 'Read', 'Topic', topic));          // replaces those of the call before
 *     const errorCode = await acls.soon(() => describeError(annsClient, topic), NONE);
 *
 * Errors  the case is inconclusive if an ACL that it needs is refused. A change that some broker never lists
 *         fails ACL-020 or ACL-023.
 */
import {
  CLUSTER_AUTHORIZATION_FAILED,
  GROUP_AUTHORIZATION_FAILED,
  NONE,
  TOPIC_AUTHORIZATION_FAILED,
  TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
} from '../../../spec/protocol/generated/error-codes.ts';
import type {
  CreateAclsRequest,
  DescribeAclsRequest,
  DescribeAclsResponse,
} from '../../../spec/protocol/generated/message-types.ts';
import type { CaseContext } from '../../case.ts';
import type { Client, Requester } from '../../driver/client/client.ts';
import { CaseEnded } from '../../driver/endings.ts';
import { promised } from '../../driver/waits.ts';
import type { RequestOf } from '../../wire/messages.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { metadataRequest, topicNamed } from '../cluster/metadata.ts';

export const aclApis = { CreateAcls: 1, DeleteAcls: 1, DescribeAcls: 1 };

export const resourceTypes = { Topic: 2, Group: 3, Cluster: 4, TransactionalId: 5 } as const;
export const operations = {
  All: 2,
  Read: 3,
  Write: 4,
  Create: 5,
  Delete: 6,
  Alter: 7,
  Describe: 8,
  ClusterAction: 9,
  DescribeConfigs: 10,
  AlterConfigs: 11,
  IdempotentWrite: 12,
} as const;
export const patternTypes = { any: 1, match: 2, literal: 3, prefixed: 4 } as const;
export type ResourceType = keyof typeof resourceTypes;
export type Operation = keyof typeof operations;

export const clusterResourceName = 'kafka-cluster';
export const refusalCodes = {
  Topic: TOPIC_AUTHORIZATION_FAILED,
  Group: GROUP_AUTHORIZATION_FAILED,
  Cluster: CLUSTER_AUTHORIZATION_FAILED,
  TransactionalId: TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
} as const;

export type Acl = CreateAclsRequest.AclCreation;

/** Builds an ACL that allows the account an operation on a literal resource, from any host. */
export const allow = (
  { principal }: { readonly principal: string },
  operation: Operation,
  type: ResourceType,
  resourceName: string = clusterResourceName,
): Acl => ({
  resourceType: resourceTypes[type],
  resourceName,
  resourcePatternType: patternTypes.literal,
  principal,
  host: '*',
  operation: operations[operation],
  permissionType: 3,
});

/** Builds an ACL that denies the account an operation on a literal resource. */
export const deny = (...acl: Parameters<typeof allow>): Acl => ({ ...allow(...acl), permissionType: 2 });

/** Turns an ACL for a literal name into one for a prefix. */
export const prefixed = (acl: Acl): Acl => ({ ...acl, resourcePatternType: patternTypes.prefixed });

export const everyAclFilter: DescribeAclsRequest = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: patternTypes.any,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

/** The filter that matches this ACL only. */
export const filterFor = (acl: Tree): Tree => ({
  resourceTypeFilter: acl.resourceType!,
  resourceNameFilter: acl.resourceName!,
  patternTypeFilter: acl.resourcePatternType!,
  principalFilter: acl.principal!,
  hostFilter: acl.host!,
  operation: acl.operation!,
  permissionType: acl.permissionType!,
});

/** Formats ACLs as sorted texts, which are equal for equal ACLs of requests and responses. */
export const aclTexts = (acls: readonly Tree[]): string[] =>
  acls
    .map((acl) => {
      const pattern = [acl.resourceType, acl.resourcePatternType ?? acl.patternType, acl.resourceName];
      return [...pattern, acl.principal, acl.host, acl.operation, acl.permissionType].join(' ');
    })
    .sort();

/** Flattens a DescribeAcls response into one row for each ACL. */
export const aclsIn = ({ resources }: DescribeAclsResponse): Tree[] =>
  resources.flatMap((resource) => resource.acls.map((acl) => ({ ...resource, ...acl })));

/** The values at a path such as `topics.partitions.errorCode`, through all lists on the way. */
export function valuesAt(body: Tree, path: string): Value[] {
  let values: Value[] = [body];
  for (const field of path.split('.'))
    values = values.flatMap((value) => (value as Tree | null)?.[field] ?? []);
  return values;
}

/** The error code of the topic in Metadata, which needs Describe. */
export async function metadataErrorOf(client: Client, topic: string): Promise<Value | undefined> {
  const version = client.version('Metadata', 9);
  return topicNamed(await client.call('Metadata', version, metadataRequest(version, [topic])), topic)
    ?.errorCode;
}

/** A node may list an ACL a moment before it, or the controller, enforces it. */
const graceMs = 5_000;
const intervalMs = 100;

export class Acls {
  readonly #context: Pick<CaseContext, 'client' | 'cluster'>;
  #current: readonly Tree[] = [];
  #graceLeftMs = 0;

  constructor(context: Pick<CaseContext, 'client' | 'cluster'>) {
    this.#context = context;
  }

  /** Replaces the ACLs of the last call, and waits until every broker lists the result. */
  async set(...acls: readonly Tree[]): Promise<void> {
    const { client } = this.#context;
    const without = (all: readonly Tree[], others: readonly Tree[]): Tree[] =>
      all.filter((acl) => !aclTexts(others).includes(aclTexts([acl])[0]!));
    const [gone, fresh] = [without(this.#current, acls), without(acls, this.#current)];
    this.#current = acls;
    if (gone.length > 0) await this.#change('DeleteAcls', { filters: gone.map(filterFor) }, 'filterResults');
    if (fresh.length > 0) await this.#change('CreateAcls', { creations: fresh }, 'results');
    for (const node of this.#context.cluster.nodes) {
      const connection = await client.connect(node);
      const read = () => this.listed({}, connection);
      const hasAll = (listed: readonly string[]) => aclTexts(acls).every((text) => listed.includes(text));
      const hasNoneGone = (listed: readonly string[]) =>
        !aclTexts(gone).some((text) => listed.includes(text));
      const listed = await client.waitFor(
        promised('ACL-020', `broker ${node} to list the created ACLs`),
        read,
        hasAll,
      );
      if (!hasNoneGone(listed)) {
        await client.sleep(intervalMs);
        await client.waitFor(
          promised('ACL-023', `broker ${node} to stop listing the deleted ACLs`),
          read,
          hasNoneGone,
        );
      }
      await connection.close();
    }
    this.#graceLeftMs = graceMs;
  }

  /** The ACLs that match the filter, as `aclTexts`. */
  async listed(
    filter: RequestOf<'DescribeAcls'>,
    asked: Requester = this.#context.client,
  ): Promise<string[]> {
    const version = this.#context.client.version('DescribeAcls');
    return aclTexts(aclsIn(await asked.call('DescribeAcls', version, { ...everyAclFilter, ...filter })));
  }

  /**
   * Asks again for a short time after a change, until the answer is as wanted. Returns the last one, for the
   * caller to check.
   */
  async soon<Answer>(
    ask: () => Promise<Answer>,
    wanted: Value | ((answer: Answer) => boolean),
  ): Promise<Answer> {
    const isWanted =
      typeof wanted === 'function' ? wanted : (answer: Answer) => String(answer) === String(wanted);
    let reads = 0;
    const read = (): Promise<Answer> => {
      if (reads++ > 0) this.#graceLeftMs -= intervalMs;
      return ask();
    };
    return await this.#context.client.within(this.#graceLeftMs, read, isWanted, { intervalMs });
  }

  /** Sends a request that changes ACLs, and ends the case as inconclusive if it is refused. */
  async #change(api: string, body: Tree, results: string): Promise<void> {
    const { client } = this.#context;
    const codes = valuesAt(await client.request(api, client.version(api), body), `${results}.errorCode`);
    if (codes.length === 0 || codes.some((code) => code !== NONE))
      throw new CaseEnded({
        kind: 'inconclusive',
        cause: 'refused',
        reason: `${api} was answered with [${codes}]`,
      });
  }
}

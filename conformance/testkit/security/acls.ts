/**
 * ACLs for cases: they are created and deleted by the case's own client, which may do everything.
 *
 *     const acls = new Acls(context);
 *     await acls.set(allow(ann, 'Read', 'Topic', topic));          // replaces those of the call before
 *     const errorCode = await acls.soon(() => describeError(annsClient, topic), 0);
 *
 * Errors  the case is inconclusive if an ACL that it needs is refused, or some broker never lists it.
 */
import type { CaseContext } from '../../case.ts';
import type { Client, Requester } from '../../driver/client.ts';
import { rowsOf } from '../../driver/destinations.ts';
import { CaseEnded } from '../../driver/endings.ts';
import type { Tree, Value } from '../../wire/tree.ts';
import { byName, topicNamed } from '../cluster/metadata.ts';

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

export const theCluster = 'kafka-cluster';
export const refusalCodes = { Topic: 29, Group: 30, Cluster: 31, TransactionalId: 53 } as const;

/** An entry of CreateAcls. */
export const allow = (
  { principal }: { readonly principal: string },
  operation: Operation,
  type: ResourceType,
  resourceName: string = theCluster,
): Tree => ({
  resourceType: resourceTypes[type],
  resourceName,
  resourcePatternType: patternTypes.literal,
  principal,
  host: '*',
  operation: operations[operation],
  permissionType: 3,
});

export const deny = (...acl: Parameters<typeof allow>): Tree => ({ ...allow(...acl), permissionType: 2 });

export const prefixed = (acl: Tree): Tree => ({ ...acl, resourcePatternType: patternTypes.prefixed });

export const everyAcl: Tree = {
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

/** Sorted texts, equal for equal ACLs of requests and responses. */
export const textsOf = (acls: readonly Tree[]): string[] =>
  acls
    .map((acl) => {
      const pattern = [acl.resourceType, acl.resourcePatternType ?? acl.patternType, acl.resourceName];
      return [...pattern, acl.principal, acl.host, acl.operation, acl.permissionType].join(' ');
    })
    .sort();

export const aclsIn = (described: Tree): Tree[] =>
  rowsOf(described.resources).flatMap((resource) =>
    rowsOf(resource.acls).map((acl) => ({ ...resource, ...acl })),
  );

/** The values at a path such as `topics.partitions.errorCode`, through all lists on the way. */
export function valuesAt(body: Tree, path: string): Value[] {
  let values: Value[] = [body];
  for (const field of path.split('.'))
    values = values.flatMap((value) => (value as Tree | null)?.[field] ?? []);
  return values;
}

/** The error code of the topic in Metadata, which needs Describe. */
export async function describeError(client: Client, topic: string): Promise<Value | undefined> {
  const version = client.version('Metadata', 9);
  return topicNamed(await client.call('Metadata', version, byName(version, [topic])), topic)?.errorCode;
}

/** A node may list an ACL a moment before it, or the controller, enforces it. */
const looksAfterChange = 50;
const betweenLooksMs = 100;

export class Acls {
  readonly #context: Pick<CaseContext, 'client' | 'cluster'>;
  #current: readonly Tree[] = [];
  #looksLeft = 0;

  constructor(context: Pick<CaseContext, 'client' | 'cluster'>) {
    this.#context = context;
  }

  /** Replaces the ACLs of the last call, and waits until every broker lists the result. */
  async set(...acls: readonly Tree[]): Promise<void> {
    const { client } = this.#context;
    const without = (all: readonly Tree[], others: readonly Tree[]): Tree[] =>
      all.filter((acl) => !textsOf(others).includes(textsOf([acl])[0]!));
    const [gone, fresh] = [without(this.#current, acls), without(acls, this.#current)];
    this.#current = acls;
    if (gone.length > 0) await this.#change('DeleteAcls', { filters: gone.map(filterFor) }, 'filterResults');
    if (fresh.length > 0) await this.#change('CreateAcls', { creations: fresh }, 'results');
    for (const node of this.#context.cluster.nodes) {
      const connection = await client.connect(node);
      const isListed = (listed: readonly string[]): boolean =>
        textsOf(acls).every((text) => listed.includes(text)) &&
        !textsOf(gone).some((text) => listed.includes(text));
      const listed = await client.eventually(async () => await this.listed({}, connection), isListed);
      await connection.close();
      if (!isListed(listed)) inconclusive(`broker ${node} does not list the ACLs that the case has set`);
    }
    this.#looksLeft = looksAfterChange;
  }

  /** The ACLs that match the filter, as `textsOf`. */
  async listed(filter: Tree, asked: Requester = this.#context.client): Promise<string[]> {
    const version = this.#context.client.version('DescribeAcls');
    return textsOf(aclsIn(await asked.call('DescribeAcls', version, { ...everyAcl, ...filter })));
  }

  /** Asks again for a short time after a change, until the answer is as wanted. Returns the last one. */
  async soon<Answer>(
    ask: () => Promise<Answer>,
    wanted: Value | ((answer: Answer) => boolean),
  ): Promise<Answer> {
    const isWanted =
      typeof wanted === 'function' ? wanted : (answer: Answer) => String(answer) === String(wanted);
    let answer = await ask();
    for (; this.#looksLeft > 0 && !isWanted(answer); this.#looksLeft--) {
      await this.#context.client.sleep(betweenLooksMs);
      answer = await ask();
    }
    return answer;
  }

  async #change(api: string, body: Tree, results: string): Promise<void> {
    const { client } = this.#context;
    const codes = valuesAt(await client.request(api, client.version(api), body), `${results}.errorCode`);
    if (codes.length === 0 || codes.some((code) => code !== 0))
      inconclusive(`${api} was answered with [${codes}]`);
  }
}

function inconclusive(reason: string): never {
  throw new CaseEnded({ kind: 'inconclusive', reason });
}

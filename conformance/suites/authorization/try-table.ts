/** Sends the requests of permission-table.ts as a user who has one operation at a time on one resource. */
import type { RequirementId } from '../../../spec/requirements/index.ts';
import type { CaseContext } from '../../case.ts';
import {
  Acls,
  allow,
  clusterResourceName,
  type Operation,
  type ResourceType,
} from '../../testkit/security/acls.ts';
import type { Row } from './permission-table.ts';
import { createResources, rowName, trialOf, versionsOf } from './row-requests.ts';

/** The operations to grant in turn. Delete comes last, because its requests remove the resource. */
const operationsOn: Readonly<Record<ResourceType, readonly Operation[]>> = {
  Topic: ['Describe', 'Read', 'Write', 'Create', 'Alter', 'DescribeConfigs', 'AlterConfigs', 'Delete'],
  Group: ['Describe', 'Read', 'DescribeConfigs', 'AlterConfigs', 'Delete'],
  TransactionalId: ['Describe', 'Write'],
  Cluster: [
    'Describe',
    'Create',
    'Alter',
    'DescribeConfigs',
    'AlterConfigs',
    'IdempotentWrite',
    'ClusterAction',
  ],
};

const impliedBy: Partial<Record<Operation, readonly Operation[]>> = {
  Describe: ['Read', 'Write', 'Delete', 'Alter'],
  DescribeConfigs: ['AlterConfigs'],
};

const gives = (granted: Operation | undefined, needed: Operation): boolean =>
  granted !== undefined && (granted === needed || impliedBy[needed]?.includes(granted) === true);

/**
 * Grants no operation and then each operation on the resource of this type, and expects that a request is
 * refused exactly if the user lacks a permission of its row. While a topic, group or transactional id is
 * tested, the user may do everything with the other two. While the cluster is tested, it has no other ACL.
 */
export async function tryTable(
  context: CaseContext,
  requirement: RequirementId,
  all: readonly Row[],
  type: ResourceType,
): Promise<void> {
  const { client, security, expect, untestable } = context;
  const rows = all.filter(
    ({ needs, or }) => needs.some(([, on]) => on === type) || (type === 'Cluster' && or),
  );
  if (rows.every((row) => versionsOf(client, row).length === 0))
    untestable(`the subject has no API that needs a permission on a ${type}`);
  const resources = await createResources(context);
  const names = {
    Topic: resources.topic,
    Group: resources.groupId,
    TransactionalId: resources.transactionalId,
    Cluster: clusterResourceName,
  };
  const account = await security.user();
  const others =
    type === 'Cluster'
      ? []
      : (['Topic', 'Group', 'TransactionalId'] as const).filter((other) => other !== type);
  const acls = new Acls(context);
  for (const granted of [undefined, ...operationsOn[type]]) {
    const own = granted === undefined ? [] : [allow(account, granted, type, names[type])];
    await acls.set(...others.map((other) => allow(account, 'All', other, names[other])), ...own);
    await context.eachExample(rows, async (row) => {
      const version = versionsOf(client, row).at(-1);
      if (version === undefined || (granted !== undefined && granted === row.perhaps)) return;
      const isEnough = type === 'Cluster' && granted !== undefined && granted === row.or;
      // On another type of resource, the user lacks a permission only while the cluster is tested.
      const lacking = row.needs.find(([needed, on]) =>
        on === type ? !gives(granted, needed) : type === 'Cluster',
      );
      const { send, expected } = trialOf(
        security.as(account),
        row,
        resources,
        version,
        isEnough ? undefined : lacking?.[1],
      );
      const what = `authorization errors of ${rowName(row)} v${version} with ${granted ?? 'no operation'} on the ${type}`;
      expect(requirement, await acls.soon(send, expected), what, 'error').equals(expected);
    });
  }
}

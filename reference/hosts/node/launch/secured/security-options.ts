/**
 * The options `users`, `acls` and `tls` of `startCluster`, and their check.
 *
 * Errors  `StartRefused` that names the option, and repeats no password.
 */

import { inspect } from 'node:util';
import { didYouMean } from '../../../../../spec/protocol/similar-name.ts';
import type { Messages } from '../../../../core/protocol/codec.ts';
import { CLUSTER, operations, resourceTypes } from '../../../../security/authorization/operations.ts';
import { StartRefused } from '../start-refused.ts';

/**
 * An ACL for each of its operations. It names one resource: a topic, a group, a transactional id or the
 * cluster.
 */
export interface AclOption {
  /** A name in `users`, or `*` for all of them. */
  readonly user: string;
  readonly operations: readonly (
    | 'All'
    | 'Read'
    | 'Write'
    | 'Create'
    | 'Delete'
    | 'Alter'
    | 'Describe'
    | 'ClusterAction'
    | 'DescribeConfigs'
    | 'AlterConfigs'
    | 'IdempotentWrite'
  )[];
  /** The name of a topic, or `*` for all. */
  readonly topic?: string;
  /** The id of a group, or `*` for all. */
  readonly group?: string;
  /** A transactional id, or `*` for all. */
  readonly transactionalId?: string;
  readonly cluster?: true;
  /** Whether the ACL applies to all resources whose names begin with the given one. */
  readonly prefixed?: boolean;
  /** The ACL refuses the operations, also where another one allows them. */
  readonly deny?: boolean;
}

/** The options of `startCluster` for users, ACLs and TLS. */
export interface SecurityOptions {
  /**
   * Passwords by the name of the user. Clients must then log in, with PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512.
   */
  readonly users?: Readonly<Record<string, string>>;
  /** With this option, also an empty list, users may do only what an ACL allows. */
  readonly acls?: readonly AclOption[];
  /** Clients must connect with TLS. The certificate is made at the start. */
  readonly tls?: boolean;
}

export type AclCreation = Messages['CreateAclsRequest']['creations'][number];

/** The super user as which the nodes log in. */
export const ADMINISTRATOR = 'kafka-tck-admin';

const [LITERAL, PREFIXED] = [3, 4];
const [DENY, ALLOW] = [2, 3];
const ACL_FIELDS = ['user', 'operations', 'topic', 'group', 'transactionalId', 'cluster', 'prefixed', 'deny'];
/** These options decide them. */
const OWN_SETTINGS = [
  'listeners',
  'advertised.listeners',
  'listener.security.protocol.map',
  'security.inter.broker.protocol',
  'inter.broker.listener.name',
];

function refuse(sentence: string): never {
  throw new StartRefused('config', sentence);
}

export const isSecured = ({ users, acls, tls }: SecurityOptions): boolean =>
  users !== undefined || acls !== undefined || (tls ?? false) !== false;

export function checkSecurityOptions({ users, acls, tls = false }: SecurityOptions, config: object): void {
  if (typeof tls !== 'boolean')
    refuse('The option tls must be true or false. Give your own key store in config.');
  if (users !== undefined && (typeof users !== 'object' || users === null || Array.isArray(users)))
    refuse("The option users must have passwords by name, such as { ann: 'secret' }.");
  for (const [name, password] of Object.entries(users ?? {})) {
    if (name === '' || name === ADMINISTRATOR || name.includes('\0'))
      refuse(`${inspect(name)} cannot be the name of a user.`);
    if (typeof password !== 'string' || password === '' || password.includes('\0'))
      refuse(`The password of ${inspect(name)} must be a non-empty string without NUL.`);
  }
  if (acls !== undefined && (users === undefined || !Array.isArray(acls)))
    refuse('The option acls must be a list, and needs the option users.');
  const setting = OWN_SETTINGS.find((name) => name in config);
  if (setting !== undefined)
    refuse(`The options users and tls set ${setting}: use either them or this setting.`);
}

export function aclCreations({ users = {}, acls = [] }: SecurityOptions): AclCreation[] {
  return acls.flatMap((acl) => {
    const {
      user,
      operations: names,
      topic,
      group,
      transactionalId,
      cluster,
      prefixed,
      deny,
      ...unknown
    } = { ...acl };
    const invalid = (reason: string): never =>
      refuse(`The ACL ${inspect(acl, { breakLength: 200 })} ${reason}.`);
    const resources = [
      { resourceType: resourceTypes.Topic, resourceName: topic },
      { resourceType: resourceTypes.Group, resourceName: group },
      { resourceType: resourceTypes.TransactionalId, resourceName: transactionalId },
      { resourceType: resourceTypes.Cluster, resourceName: cluster ? CLUSTER : undefined },
    ].filter(({ resourceName }) => resourceName !== undefined);
    const { resourceType = 0, resourceName = '' } = resources[0] ?? {};
    const [field] = Object.keys(unknown);
    if (field !== undefined) invalid(`has the unknown field ${field}${didYouMean(field, ACL_FIELDS)}`);
    if (![cluster, prefixed, deny].every((flag) => flag === undefined || typeof flag === 'boolean'))
      invalid('must have true or false in cluster, prefixed and deny');
    if (resources.length !== 1 || typeof resourceName !== 'string' || resourceName === '')
      invalid('must name one of topic, group, transactionalId and cluster');
    if (user !== '*' && !Object.hasOwn(users, user)) invalid('must name a user of the option users, or *');
    if (
      !Array.isArray(names) ||
      names.length === 0 ||
      !names.every((name) => Object.hasOwn(operations, name))
    )
      invalid(`must have operations from ${Object.keys(operations).join(', ')}`);
    return acl.operations.map((name) => ({
      resourceType,
      resourceName,
      resourcePatternType: prefixed ? PREFIXED : LITERAL,
      principal: `User:${user}`,
      host: '*',
      operation: operations[name],
      permissionType: deny ? DENY : ALLOW,
    }));
  });
}

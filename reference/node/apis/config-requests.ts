/**
 * The part that AlterConfigs and IncrementalAlterConfigs share: checks the form of the request, then broker
 * settings, and forwards the remaining resources to the controller.
 *
 * Shape   `alterConfigs` answers once, with one result per resource, in the order of the request.
 * Errors  INVALID_REQUEST for a malformed resource, another broker or an invalid broker setting;
 *         INVALID_CONFIG for an unknown logger.
 * Source  kafka@4.3.1:core/src/main/scala/kafka/server/ConfigAdminManager.scala#preprocess
 */

import type { AlteredResource } from '../../cluster/metadata/admin.ts';
import { changedSettings, DELETE, type ResourceChange } from '../../core/config/change-config.ts';
import { isConfigError } from '../../core/config/config-value.ts';
import { checkDynamicConfig } from '../../core/config/dynamic-config.ts';
import { GROUP_RESOURCE, hasGroupSettings } from '../../core/config/group-config.ts';
import { BROKER, BROKER_LOGGER, TOPIC } from '../../core/config/resource.ts';
import type { Request, Respond } from '../../network/requests/handler.ts';
import { type Access, accessOf } from '../../security/authorization/access.ts';
import type { BrokerContext } from './broker-context.ts';
import { alterPermitted, configRefusal } from './config-permissions.ts';

/** One result in the response of both APIs. */
export interface AnsweredResource extends AlteredResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

const refused = (errorCode: number, errorMessage: string): AlteredResource => ({ errorCode, errorMessage });

/** @requirement CFG-013 */
export function alterConfigs(
  context: BrokerContext,
  request: Request<{ readonly validateOnly: boolean }>,
  resources: readonly ResourceChange[],
  respond: Respond<{ readonly responses: readonly AnsweredResource[] }>,
): void {
  const { validateOnly } = request.body;
  const all = byIdentity(resources);
  const access = accessOf(request);
  const results = resources.map((resource) => preprocessed(context, resource, all, access));
  const left = resources.filter((_, index) => results[index] === undefined);
  const answer = (altered: readonly AlteredResource[]): void => {
    const rest = altered[Symbol.iterator]();
    const responses = resources.map(({ type, name }, index) => {
      const result = results[index] ?? (rest.next().value as AlteredResource);
      return { ...result, resourceType: type, resourceName: name };
    });
    respond.answer({ responses });
  };
  const unsupported = (): void => respond.close('the controller does not support the version'); // REG-016
  const command = { resources: left, validateOnly, client: request, unsupported };
  if (left.length === 0) answer([]);
  else alterPermitted(context.controller, access, command, answer);
}

const identityOf = ({ type, name }: ResourceChange): string => `${type} ${name}`;

function byIdentity(resources: readonly ResourceChange[]): ReadonlyMap<string, readonly ResourceChange[]> {
  const all = new Map<string, ResourceChange[]>();
  for (const resource of resources) {
    const same = all.get(identityOf(resource));
    if (same === undefined) all.set(identityOf(resource), [resource]);
    else same.push(resource);
  }
  return all;
}

/** The result of a resource, or `undefined` if the controller must decide. */
function preprocessed(
  context: BrokerContext,
  resource: ResourceChange,
  all: ReturnType<typeof byIdentity>,
  access: Access,
): AlteredResource | undefined {
  const same = all.get(identityOf(resource))!;
  if (same.length > 1) return refused(42, 'Each resource must appear at most once.'); // CFG-012
  const form = checkForm(resource);
  if (form !== undefined) return refused(42, form); // CFG-012
  switch (resource.type) {
    case TOPIC:
      return undefined;
    case GROUP_RESOURCE:
      return hasGroupSettings(context.config()) ? undefined : unknownType(resource);
    case BROKER:
      return checkBroker(context, resource);
    case BROKER_LOGGER:
      if (resource.replace) return unknownType(resource);
      return configRefusal(access, 'AlterConfigs', resource) ?? checkLogger(context, resource);
    default:
      return unknownType(resource); // CFG-012
  }
}

const unknownType = ({ type }: ResourceChange): AlteredResource =>
  refused(42, `Unknown resource type ${type}`);

function checkForm({ changes }: ResourceChange): string | undefined {
  const names = changes.map(({ name }) => name);
  if (new Set(names).size < names.length) return 'Error due to duplicate config keys';
  const nulls = changes.filter(({ operation, value }) => operation !== DELETE && value === null);
  if (nulls.length === 0) return undefined;
  return `Null value not supported for : ${nulls.map(({ name }) => name).join(', ')}`;
}

function checkBroker(context: BrokerContext, resource: ResourceChange): AlteredResource | undefined {
  const { name } = resource;
  const named = name === '' ? undefined : nodeFault(context.nodeId, name);
  if (named !== undefined) return refused(42, named); // CFG-023
  const config = context.config();
  const settings = changedSettings(context.image().configOf(BROKER, name), resource, config.layers.release);
  if (isConfigError(settings)) return refused(settings.error, settings.message);
  const error = checkDynamicConfig(settings, name === '' ? 'cluster' : 'own', config);
  return error === undefined ? undefined : refused(42, error); // CFG-024
}

/** OURS: Kafka also accepts "01" as 1, and then stores settings that no broker reads. */
function nodeFault(nodeId: number, name: string): string | undefined {
  if (!/^[+-]?\d+$/.test(name)) return `Node id must be an integer, but it is: ${name}`;
  return name === String(nodeId)
    ? undefined
    : `Unexpected broker id, expected ${nodeId}, but received ${name}`;
}

/** OURS: this broker has no loggers whose level could be changed. */
function checkLogger({ nodeId }: BrokerContext, { name, changes }: ResourceChange): AlteredResource {
  if (name !== String(nodeId)) {
    return refused(42, `Unexpected node id. Expected ${nodeId}, but received ${name}`);
  }
  const [first] = changes;
  return first === undefined
    ? { errorCode: 0, errorMessage: null }
    : refused(40, `Logger ${first.name} does not exist!`);
}

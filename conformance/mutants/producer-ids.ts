/** Mutants that give out producer ids twice, or name a wrong coordinator. */
import type { Mutant } from './define.ts';

const blocks = 'reference/cluster/controller/producer-ids.ts';
const ids = 'reference/coordinators/transactions/producer-id-manager.ts';
const initProducerId = 'reference/coordinators/apis/init-producer-id.ts';
const findCoordinator = 'reference/coordinators/apis/find-coordinator.ts';

export const producerIdMutants: readonly Mutant[] = [
  {
    id: 'TOP-024-a',
    requirement: 'TOP-024',
    file: ids,
    from: 'this.#nextId += 1;',
    to: 'this.#nextId += this.#left % 2;',
    killedBy: 'controller/producer-ids',
    fundamental: 'every producer id comes from here',
  },
  {
    id: 'TOP-024-b',
    requirement: 'TOP-024',
    file: blocks,
    from: 'const nextProducerId = firstId + BLOCK_LENGTH;',
    to: 'const nextProducerId = firstId;',
    killedBy: 'controller/producer-ids-after-restart',
  },
  {
    id: 'TOP-025-a',
    requirement: 'TOP-025',
    file: initProducerId,
    from: "if (half || transactionalId === '')",
    to: 'if (half)',
    killedBy: 'controller/bad-producer-requests',
  },
  {
    id: 'TOP-025-b',
    requirement: 'TOP-025',
    file: initProducerId,
    from: "if (half || transactionalId === '')",
    to: "if (transactionalId === '')",
    killedBy: 'controller/bad-producer-requests',
  },
  {
    id: 'TOP-026-a',
    requirement: 'TOP-026',
    file: findCoordinator,
    from: 'nodeId: broker.id }',
    to: 'nodeId: broker.id + 100 }',
    killedBy: 'controller/coordinators',
  },
  {
    id: 'WIRE-021-a',
    requirement: 'WIRE-021',
    file: findCoordinator,
    from: 'nodeId: -1,',
    to: 'nodeId: 1,',
    killedBy: 'controller/coordinators',
  },
  {
    id: 'TOP-027-a',
    requirement: 'TOP-027',
    file: findCoordinator,
    from: 'refused(errorCodes.INVALID_REQUEST, MALFORMED)',
    to: 'refused(errorCodes.COORDINATOR_NOT_AVAILABLE, MALFORMED)',
    killedBy: 'controller/coordinators',
  },
  {
    id: 'TOP-024-c',
    requirement: 'TOP-024',
    file: 'reference/coordinators/transactions/producer-id-manager.ts',
    from: 'this.#left = block.length;',
    to: 'this.#left = block.length + 1;',
    killedBy: 'controller/producer-ids-at-once',
  },
  {
    id: 'TOP-024-d',
    requirement: 'TOP-024',
    file: 'reference/coordinators/apis/init-producer-id.ts',
    from: 'producerId: next,',
    to: 'producerId: producerId === -1 ? next : producerId,',
    killedBy: 'controller/producer-ids',
  },
  {
    id: 'TOP-061-a',
    requirement: 'TOP-061',
    file: 'reference/cluster/controller/create-topics.ts',
    from: 'context.configs.describe(overrides)',
    to: 'context.configs.describe(overrides).filter(({ name }) => overrides.has(name))',
    killedBy: 'protocol/fields-created-topic',
  },
];

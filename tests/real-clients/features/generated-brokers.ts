/** Limited brokers and mutants by seed, as processes, each with one feature that its change concerns. */
import { loadMutants } from '../../../adapters/reference/mutant-adapter.ts';
import { adapterFor } from '../../../cli/subjects/subjects.ts';
import { chanceOf } from '../../../conformance/driver/chance.ts';
import { drawLimitations } from '../../../conformance/mutants/messages/catalogue.ts';
import type { Mutant } from '../../../conformance/mutants/source/format.ts';
import {
  type ClientFeature,
  clientFeatures,
} from '../../../conformance/testkit/emulated-clients/client-features.ts';
import { knownClients } from '../../../conformance/testkit/emulated-clients/clients.ts';
import { features } from '../../../conformance/testkit/emulated-clients/features.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import type { ExternalSubject } from '../../../tools/products/external-subjects.ts';
import { mutantEnvironment } from '../../support/mutant-processes.ts';

export interface ComparedBroker extends Pick<ExternalSubject, 'name' | 'connect'> {
  /** By default all. */
  readonly features?: readonly ClientFeature[];
  /** For its processes. */
  readonly nodeOptions?: string;
}

export const at = (address: string): ComparedBroker => ({
  name: address,
  connect: async () => ({ address, adapter: await adapterFor(address) }),
});

/** None if the seed limits no API that the clients send. */
function limitedBroker(seed: number): ComparedBroker[] {
  const names = drawLimitations(seed);
  const concerned = clientFeatures.filter((feature) =>
    ['Metadata', ...features[feature].apis(knownClients[0]!)].some((api) =>
      names.some((name) => name.split(':')[1] === api),
    ),
  );
  if (concerned.length === 0) return [];
  const feature = concerned[chanceOf(seed, 'feature')(concerned.length)]!;
  return [{ ...at(`builtin:limited/${names}?sockets`), features: [feature] }];
}

const featureOfArea: Readonly<Record<string, ClientFeature>> = {
  PRD: 'produce',
  IDM: 'idempotence',
  META: 'consume',
  FET: 'consume',
  FSN: 'consume',
  LOF: 'consume',
  GRP: 'groups',
  GOF: 'groups',
  TXN: 'transactions',
  MARK: 'transactions',
  TOP: 'admin',
};

/** A mutant that changes an address would send the clients to a port that is not ours. */
function isOrdinary({ requirement, release, mode, from, to }: Mutant): boolean {
  const { profile, trigger } = requirements[requirement as RequirementId];
  return (
    profile === 'protocol' &&
    trigger === 'ordinary' &&
    !release &&
    !mode &&
    !/host|port|listener|endpoint/i.test(from + to)
  );
}

async function mutantBroker(seed: number): Promise<ComparedBroker> {
  const random = chanceOf(seed, 'mutant');
  const areas = Object.entries(featureOfArea);
  const [area, feature] = areas[random(areas.length)]!;
  const mutants = (await loadMutants()).filter((each) => each.id.startsWith(`${area}-`) && isOrdinary(each));
  const mutant = mutants[random(mutants.length)]!;
  const nodeOptions = mutantEnvironment(mutant).NODE_OPTIONS!;
  return { ...at('reference-process'), name: `mutant ${mutant.id}`, features: [feature], nodeOptions };
}

/** Every third seed is a mutant. */
export const generatedBrokers = async (seed: number): Promise<ComparedBroker[]> =>
  seed % 3 === 0 ? [await mutantBroker(seed)] : limitedBroker(seed);

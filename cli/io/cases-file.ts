/**
 * `--cases FILE`: adds a user's own cases and requirements to those of the kit, before the command runs.
 *
 * Errors  `CommandError` 65 with one sentence that names the file and what was expected.
 * Source  spec/schemas/own-cases.schema.json, scenario.schema.json
 */
import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { defaultExportOf } from '../../adapters/plug-in/import-file.ts';
import { type CaseDefinition, type CaseFacts, defineCase, type OwnCases } from '../../conformance/case.ts';
import { capabilities } from '../../conformance/driver/subject/capabilities.ts';
import type { ClientCase } from '../../conformance/other-subjects/client-cases/client-case.ts';
import {
  addOwnClientCases,
  clientCases,
} from '../../conformance/other-subjects/client-cases/client-cases.ts';
import { savedClientCase } from '../../conformance/other-subjects/client-cases/fuzz/mixed-faults.ts';
import {
  clientScenario,
  type Step,
  scenarioModel,
} from '../../conformance/other-subjects/client-cases/fuzz/steps.ts';
import { savedLibraryCase } from '../../conformance/other-subjects/library-cases/cases/model-cases.ts';
import type { LibraryCase } from '../../conformance/other-subjects/library-cases/library-case.ts';
import {
  addOwnLibraryCases,
  libraryCases,
} from '../../conformance/other-subjects/library-cases/library-cases.ts';
import { libraryModels } from '../../conformance/properties/library/library-models.ts';
import { requests } from '../../conformance/properties/models/requests.ts';
import { errorInStep } from '../../conformance/properties/requests/resolve.ts';
import type { RequestStep } from '../../conformance/properties/requests/templates.ts';
import type { Scenario } from '../../conformance/properties/scenarios/model.ts';
import { writtenCase } from '../../conformance/properties/scenarios/model-case.ts';
import { models, scenarioSchema } from '../../conformance/properties/scenarios/models.ts';
import { caseIndex } from '../../conformance/runner/case-index.ts';
import { addOwnCases, outlineSuite } from '../../conformance/runner/suite.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { addOwnRequirements } from '../../spec/requirements/own.ts';
import challengeSchema from '../../spec/schemas/challenge.schema.json' with { type: 'json' };
import ownCasesSchema from '../../spec/schemas/own-cases.schema.json' with { type: 'json' };
import resultSchema from '../../spec/schemas/result.schema.json' with { type: 'json' };
import { CommandError, exitCodes } from '../exit.ts';
import { ownCaseKinds } from '../subjects/own-case-kinds.ts';
import { withFailingProperties } from './own-property.ts';
import { checked, contentOf } from './schema-check.ts';
import { readText } from './text-input.ts';

/** Loads the case files and scenarios at these paths, and registers their cases. */
export async function addCasesAt(paths: readonly string[]): Promise<void> {
  for (const file of new Set(paths.flatMap(filesAt))) await addCasesOf(file);
}

/** Whether a file is a saved scenario, judging by its extension. */
const isScenario = (file: string): boolean => extname(file).toLowerCase() === '.json';

/** Returns the scenarios in a folder, or else the path itself. */
function filesAt(path: string): string[] {
  if (!existsSync(path) || !statSync(path).isDirectory()) return [path];
  const names = readdirSync(path).filter(isScenario);
  if (names.length === 0)
    throw new CommandError(
      exitCodes.badData,
      `The folder ${path} has no scenario (*.json): name each case file with --cases.`,
    );
  return names.sort().map((name) => join(path, name));
}

const isForClient = (definition: CaseFacts): definition is ClientCase => 'operations' in definition;

/** Loads and validates one case file or scenario, and registers its requirements and cases. */
async function addCasesOf(file: string): Promise<void> {
  const badData = (sentence: string): CommandError => new CommandError(exitCodes.badData, sentence);
  const refuse = (why: string): CommandError => badData(`${file} is not a case file: ${why}.`);
  if (!existsSync(file)) throw badData(`There is no case file at ${file}.`);
  const own = isScenario(file) ? scenarioIn(file) : casesIn(await defaultExportOf(file, badData), refuse);
  const ids = new Set([...(await outlineSuite()), ...clientCases, ...libraryCases].map(({ id }) => id));
  if ('run' in own) {
    if (ids.has(own.id)) throw refuse(`${own.id} is defined twice`);
    ownCaseKinds.add('libraries');
    caseIndex.libraries.push(own);
    return addOwnLibraryCases([own]);
  }
  ownCaseKinds.add(own.cases.some(isForClient) ? 'clients' : 'brokers');
  const taken = Object.keys(own.requirements ?? {}).find((id) => id in requirements);
  if (taken !== undefined) throw refuse(`an earlier file has the requirement ${taken} too`);
  addOwnRequirements(own.requirements ?? {}, own.cases.some(isForClient) ? 'client' : 'protocol');
  if (own.cases.some(isForClient) && !own.cases.every(isForClient))
    throw refuse('it has cases for brokers and for clients, which need a file each');
  for (const definition of own.cases) {
    if ('limitMs' in definition && !('operations' in definition))
      throw refuse('only a case for clients can have limitMs');
    const error = ids.has(definition.id) ? 'is defined twice' : errorOf(definition);
    if (error !== undefined) throw refuse(`${definition.id} ${error}`);
    ids.add(definition.id);
  }
  const cases = own.cases.map(withFailingProperties);
  caseIndex.clients.push(...cases.filter(isForClient));
  addOwnClientCases(cases.filter(isForClient));
  addOwnCases(cases.filter((each): each is CaseDefinition => !isForClient(each)).map(defineCase));
}

/** Validates the default export of a case file. */
function casesIn(content: unknown, refuse: (why: string) => CommandError): OwnCases {
  if (content === undefined) throw refuse('expected `export default defineCases({ requirements, cases })`');
  return checked<OwnCases>(ownCasesSchema, content, refuse, [resultSchema, challengeSchema]);
}

/** Reads a saved scenario, and validates its steps. */
export function readScenario(file: string): Scenario {
  const refuse = (why: string): CommandError =>
    new CommandError(exitCodes.badData, `${file} is not a scenario: ${why}.`);
  const content = contentOf(() => JSON.parse(readText(file, 'The scenario')), refuse);
  const isOfClient = (content as Partial<Scenario> | null)?.model === scenarioModel;
  const scenario = checked<Scenario>(isOfClient ? clientScenario.schema : scenarioSchema(), content, refuse);
  const error =
    scenario.model === requests.name && (scenario.steps as RequestStep[]).map(errorInStep).find(Boolean);
  if (error) throw refuse(error);
  return scenario;
}

/** The scenario as one case, which has the name of its file. */
function scenarioIn(file: string): OwnCases | LibraryCase {
  const { model, steps } = readScenario(file);
  const name =
    basename(file, extname(file))
      .toLowerCase()
      .match(/[a-z0-9]+/g)
      ?.join('-') ?? model;
  if (model === scenarioModel) return { cases: [savedClientCase(`own/${name}`, steps as readonly Step[])] };
  const ofLibrary = libraryModels.find((each) => each.name === model);
  if (ofLibrary) return savedLibraryCase(`own/${name}`, ofLibrary, steps);
  return { cases: [writtenCase(`own/${name}`, models.find((each) => each.name === model)!, steps)] };
}

/** Says what is wrong with a user's case, if anything. */
function errorOf({ run, checks, needs = [] }: CaseFacts & Pick<CaseDefinition, 'needs'>): string | undefined {
  if (typeof run !== 'function') return 'has no function `run`';
  const unknown = checks.find((id) => !Object.hasOwn(requirements, id));
  if (unknown !== undefined)
    return `checks ${unknown}, which is neither in the specification nor under \`requirements\``;
  const lacking = needs.find((need) => !capabilities.includes(need));
  return lacking && `needs ${lacking}, which is not one of ${capabilities.join(', ')}`;
}

/**
 * Makes the case of one feature: it runs the application of that feature as each known client.
 *
 * Shape   a client that cannot go on fails the case. One that only lacks an API or version makes it
 *         inapplicable.
 */
import { splitClause } from '../../../spec/requirements/clauses.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';
import { type CaseContext, type CaseDefinition, defineCase } from '../../case.ts';
import { CaseEnded } from '../../driver/endings.ts';
import {
  afterBasicUse,
  type ClientFeature,
  featureCases,
  theApplication,
  unprepared,
} from './client-features.ts';
import { knownClients } from './clients.ts';
import { Broken, Emulator } from './emulator.ts';
import { runFeature } from './features.ts';
import { Unprepared } from './preparation.ts';

export function clientFeatureCase(feature: ClientFeature): CaseDefinition {
  const { caseId, requirement } = featureCases[feature];
  return defineCase({
    id: caseId,
    why: 'An ordinary application must work with each widely used client library.',
    checks: [requirement],
    axes: { client: knownClients.flatMap(({ key, without }) => (without?.includes(feature) ? [] : key)) },

    async run(context) {
      const facts = knownClients.find(({ key }) => key === context.axis.client)!;
      // The runner deletes the topics whose names it has given, also if the application breaks.
      if (feature === 'admin') context.topicName('new');
      const emulator = new Emulator(facts, context.client);
      await expectUnbroken(context, requirement, () =>
        runFeature(emulator, feature, context.topicName()).catch((error: unknown) => {
          if (emulator.hasPassedBasicUse) context.evidence(afterBasicUse);
          throw error;
        }),
      );
    },
  });
}

/**
 * Checks that the work ends without `Broken`, which says that the emulated client cannot go on. That violates
 * the requirement `own`, unless it names another enforced MUST.
 */
export async function expectUnbroken(
  { expect, enforces, evidence }: CaseContext,
  own: RequirementId,
  work: () => Promise<unknown>,
): Promise<void> {
  const broken = await work().then(
    () => undefined,
    (error: unknown) => {
      if (error instanceof Unprepared) evidence(unprepared);
      return error instanceof Broken ? error : Promise.reject(error);
    },
  );
  if (broken === undefined) return void expect(own, broken, 'the failure of the application').isAbsent();
  const { message, requirement: named = own } = broken;
  const { lacks, diagnosis, errorCode, consequence = 'stall', ...meaning } = broken.facts;
  if (lacks && named !== own)
    expect.undeclared(named, lacks, 'the missing versions', { message, consequence }).equals([]);
  if (lacks) throw new CaseEnded({ kind: 'inapplicable', reason: message, lacks });
  const { requirement } = splitClause<RequirementId>(named);
  const violated = requirements[requirement].level === 'MUST' && enforces(requirement) ? named : own;
  if (diagnosis)
    throw new CaseEnded({
      kind: 'unexpected',
      diagnosis,
      message,
      requirement: violated === own ? own : requirement,
    });
  const stated = { ...meaning, message, trigger: 'ordinary' } as const;
  if (errorCode !== undefined) expect.undeclared(violated, errorCode, 'error code', stated).isError('NONE');
  else expect.undeclared(violated, 'broken', theApplication, { ...stated, consequence }).equals('working');
}

/**
 * A step that sends an administrative request: once, twice, only to validate it, or with a flaw. The next
 * step may begin at once.
 */
import type { Api } from '../../../wire/messages.ts';
import { type Fields, oneOf, type ValuesOf } from '../../scenarios/fields.ts';
import { type StepKind, stepKind } from '../../scenarios/model.ts';
import { servesStep } from '../../scenarios/served-steps.ts';
import { checkLaws } from './laws.ts';
import type { Manner, Walk } from './walk.ts';

const common = {
  manner: oneOf<Manner>('once', 'once', 'once', 'twice', 'validated', 'refused'),
  waits: oneOf(true, false, false),
};

/** Defines a step that sends an administrative request, once or twice, and may then check the laws. */
export function operation<Of extends Fields>(
  api: Api,
  count: number,
  fields: Of,
  perform: (walk: Walk, step: ValuesOf<Of> & { readonly manner: Manner }) => Promise<void>,
): StepKind<Walk> {
  const kind = stepKind(count, { ...fields, ...common }, async (walk: Walk, values) => {
    const step = values as ValuesOf<Of> & ValuesOf<typeof common>;
    walk.stage.showAs();
    if (!servesStep(walk.stage, api)) return;
    await perform(walk, step);
    if (step.manner === 'twice') await perform(walk, step);
    if (step.waits) await checkLaws(walk);
  });
  return { ...kind, showsRequests: true };
}

/**
 * A step that sends an administrative request: once, twice, only to validate it, or with a flaw. The next
 * step may begin at once.
 */
import type { Api } from '../../../wire/messages.ts';
import { type Fields, oneOf, type ValuesOf } from '../../scenarios/fields.ts';
import { type StepKind, stepKind } from '../../scenarios/model.ts';
import { servesStep } from '../../scenarios/served-steps.ts';
import type { AdminState, Manner } from './admin-state.ts';
import { checkInvariants } from './invariants.ts';

const common = {
  manner: oneOf<Manner>('once', 'once', 'once', 'twice', 'validated', 'refused'),
  waits: oneOf(true, false, false),
};

/** Defines a step that sends an administrative request, once or twice, and may then check the invariants. */
export function operation<Of extends Fields>(
  api: Api,
  count: number,
  fields: Of,
  perform: (admin: AdminState, step: ValuesOf<Of> & { readonly manner: Manner }) => Promise<void>,
): StepKind<AdminState> {
  const kind = stepKind(count, { ...fields, ...common }, async (admin: AdminState, values) => {
    const step = values as ValuesOf<Of> & ValuesOf<typeof common>;
    admin.context.showAs();
    if (!servesStep(admin.context, api)) return;
    await perform(admin, step);
    if (step.manner === 'twice') await perform(admin, step);
    if (step.waits) await checkInvariants(admin);
  });
  return { ...kind, showsRequests: true };
}

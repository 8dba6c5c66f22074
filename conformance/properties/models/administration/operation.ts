/**
 * The form of a step in the model `administration`. Its `manner` says how it sends its request: once, twice,
 * only to validate it, or with a flaw. With `waits` it then checks the invariants, and otherwise the next
 * step begins at once.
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
    // A report shows the requests that are sent, in place of the drawn step.
    admin.context.showAs();
    if (!servesStep(admin.context, api)) return;
    await perform(admin, step);
    if (step.manner === 'twice') await perform(admin, step);
    if (step.waits) await checkInvariants(admin);
  });
  return { ...kind, showsRequests: true };
}

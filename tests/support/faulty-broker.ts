/** A subject, by default the simulated reference, behind a proxy that changes requests and responses. */
import { openSimulated } from '../../adapters/reference/reference-adapter.ts';
import type { Subject } from '../../conformance/driver/subject/subject.ts';
import { withChangedMessages } from '../../conformance/mutants/messages/changed-messages.ts';
import { inStructs, type StructChange } from '../../conformance/mutants/messages/struct-changes.ts';
import { allProfiles } from './sim-run.ts';

export const withFaults = (inner: Subject, faults: readonly StructChange[]): Subject =>
  withChangedMessages(inner, [inStructs(faults)]);

export const faultyBroker = async (faults: readonly StructChange[]): Promise<Subject> =>
  withFaults(await openSimulated(allProfiles), faults);

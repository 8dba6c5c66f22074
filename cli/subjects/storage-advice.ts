/**
 * Tells the user of `ktck doctor` which faults the cluster does not get, and how to change that. It also
 * recognises nodes that keep their records in shared storage.
 */
import { existsSync, readdirSync } from 'node:fs';
import type { BoundaryKind } from '../../conformance/driver/subject/boundary-faults.ts';
import type { NodeDescription, Subject } from '../../conformance/driver/subject/subject.ts';

const isService = ({ name }: NodeDescription): boolean => name.startsWith('service-');

/**
 * Lists the nodes and services that are processes of ktck. Nodes that `commands` start keep their files
 * elsewhere.
 */
const processesOf = (subject: Subject): NodeDescription[] =>
  (subject.describeNodes?.() ?? []).filter(({ pid }) => pid !== undefined);

/** Whether the subject states shared storage, or has services and nodes that have written no file. */
export function seemsToShareStorage(subject: Subject): boolean {
  const nodes = processesOf(subject).filter((each) => !isService(each));
  const hasServices = subject.describeNodes?.().some(isService) === true;
  const hasFiles = nodes.some(({ dataDir }) => existsSync(dataDir) && readdirSync(dataDir).length > 0);
  return subject.hasSharedStorage ?? (hasServices && nodes.length > 0 && !hasFiles);
}

/**
 * Returns sentences about the faults that the subject does not get, each with the reason or the next step.
 */
export function faultAdvice(subject: Subject): string[] {
  const { offeredFaults, faultLimits = [], hasSharedStorage } = subject;
  if (offeredFaults === undefined) return [];
  const offers = (wanted: BoundaryKind): boolean => offeredFaults.some(({ kind }) => kind === wanted);
  const hasServices = processesOf(subject).some(isService);

  const advice = [...faultLimits];
  if (hasSharedStorage === undefined && seemsToShareStorage(subject))
    advice.push(
      'The nodes have written no file. If the services keep all records, set topology.sharedStorage.',
    );
  if (hasServices && !offers('lost-responses'))
    advice.push('With partition under control, the connections to the services get faults.');
  if (hasServices && !offers('service-pause') && !offers('service-kill'))
    advice.push('With control: [pause, kill] in a service, that service gets faults.');
  return advice;
}

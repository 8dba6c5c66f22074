/**
 * `ktck explain FILE`: says which cases a subject file lets ktck run, as far as that is known without
 * starting the broker.
 */
import { subjectOf } from '../../adapters/common/subject.ts';
import { capabilitiesOf, hasSeveralNodes, topologyOf } from '../../adapters/launch/cluster-handlers.ts';
import { whyNoSetting } from '../../adapters/launch/config-names.ts';
import { runCommand } from '../../conformance/runner/command-line.ts';
import { outlineSuite } from '../../conformance/runner/suite.ts';
import { claimsOf } from '../run/run-subject.ts';
import { reachLines } from './additions.ts';
import { described } from './stated-facts.ts';
import { readSubjectFile } from './subject-file.ts';
import { launchOf } from './subject-settings.ts';

/** Explains a subject file: what it starts, and which cases can run on it. */
export async function explainFile(path: string): Promise<string> {
  const file = readSubjectFile(path);
  const { name, version, kind, security } = file;
  const options = launchOf(path, file);
  const next = `Next:  ${runCommand(['doctor', ...(options ? [] : ['ADDRESS']), '--subject', path])}\n`;
  if (options === undefined) return `${name} ${version}: a ${kind} that the file does not start.\n${next}`;
  const address = `file:${path}`;
  const unstarted = subjectOf({
    name,
    version,
    address,
    clock: 'real',
    capabilities: capabilitiesOf(options, false).filter(
      (each) => each !== 'nodes' || hasSeveralNodes(options),
    ),
    ...topologyOf(options, false),
    configFault: (setting) => whyNoSetting(options, setting),
    handlers: {},
    diagnostics: () => '',
    stop: async () => undefined,
  });
  const subject = described(unstarted, file);
  return [
    `${name} ${version}, if it serves every API${security ? ', and without its settings under "security"' : ''}:`,
    `  brokers     ${(options.sizes ?? [1]).join(' or ')}`,
    `  control     ${options.control.join(', ') || 'none'}`,
    ...reachLines(await outlineSuite(), subject, claimsOf({ address, ...file.claims }, subject)),
    '',
    next,
  ].join('\n');
}

/** Which failures show that data is lost, changed or stays unavailable. */
import type { CaseDefinition } from '../../../conformance/case.ts';
import { type RequirementId, requirements } from '../../../spec/requirements/index.ts';

/** The areas of the core mechanisms, and of the requests that reach them. */
const areas =
  /^(ACK|GUA|REG|MEM|FAI|SHD|QUO|CEL|FOV|STM|TOP|FEN|CTL|ELE|RAS|REP|LEC|ISR|PIPE|PURG|PRD|IDM|FET|LOF|OLE|LOG|RCV|CKP|IDX|RET|DRC|MARK|CMP)-/;

/** Whether a violation harms data, or stalls clients after the loss of a node or by breaking the design. */
export function isHarmful(id: RequirementId): boolean {
  const { harm, trigger, designRule } = requirements[id];
  return harm === 'data' || (harm === 'client' && (trigger === 'node-loss' || designRule !== undefined));
}

/** Whether the case is worth a run. Random histories are not, because another seed may miss the harm. */
export const showsHarm = ({ id, checks }: CaseDefinition): boolean =>
  !id.startsWith('properties/') && checks.some((each) => areas.test(each) && isHarmful(each));

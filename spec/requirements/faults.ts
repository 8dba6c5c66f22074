/**
 * The faults that requirements speak of. A run meets such a requirement only if it has held under each of
 * them.
 *
 * Shape   a requirement with the trigger `node-loss` that is not listed needs a `lost-node`. A fault that a
 *         requirement mentions only to permit something, or that a case imitates with a fake broker, is not
 *         listed. The lists are model-labelled.
 */
import { type RequirementId, requirements } from './index.ts';

/** `restart` is a clean stop or a kill. `lost-node` is either of them, a pause or a cut link. */
export const faultNames = [
  'lost-node',
  'restart',
  'clean-stop',
  'kill',
  'pause',
  'wipe',
  'power-loss',
] as const;
export type Fault = (typeof faultNames)[number];

const byFault: Readonly<Record<Fault, readonly RequirementId[]>> = {
  'lost-node': ['ELE-003', 'ELE-033', 'GUA-012', 'QUO-062'],
  restart: [
    'META-014',
    'TOP-024',
    'IDM-020',
    'LOF-005',
    'LOG-011',
    'IDX-004',
    'RCV-013',
    'RCV-034',
    'CKP-003',
    'CFG-038',
    'CMP-007',
    'DIR-016',
    'DIR-023',
    'DIR-024',
    'OLD-023',
    'QUO-003',
    'QUO-093',
    'GRP-050',
    'TXN-054',
    'AUN-021',
    'ACL-025',
    'QTA-031',
    'TIR-039',
  ],
  'clean-stop': [
    'IDM-007',
    'LOG-012',
    'LOG-014',
    'RCV-007',
    'RCV-020',
    'RCV-033',
    'RCV-035',
    'RCV-036',
    'RCV-037',
    'CKP-001',
    'CFG-015',
    'RET-007',
    'DRC-002',
    'MARK-018',
    'MARK-019',
    'MARK-020',
    'DIR-009',
    'DIR-031',
    'QUO-074',
    'ISR-028',
    'MEM-005',
    'SHD-001',
    'ACK-001',
    'ACK-002',
    'ACK-003',
    'ACK-004',
    'ACK-005',
  ],
  kill: [
    'IDM-007',
    'LOG-014',
    'IDX-005',
    'RCV-001',
    'RCV-007',
    'RCV-014',
    'RCV-037',
    'CKP-021',
    'CFG-015',
    'DRC-002',
    'MARK-018',
    'MARK-019',
    'CMP-010',
    'QUO-055',
    'GRP-017',
    'GRP-034',
    'GOF-001',
    'GOF-013',
    'GOF-015',
    'TXN-011',
    'TXN-027',
    'CGP-014',
    'CGP-026',
    'CGP-039',
    'TIR-059',
    'TIR-060',
    'ACK-001',
    'ACK-002',
    'ACK-003',
    'ACK-004',
    'ACK-005',
  ],
  pause: ['QUO-063', 'CEL-006', 'GUA-017', 'GUA-031'],
  wipe: ['GUA-012'],
  'power-loss': ['CMP-037', 'GUA-085', 'GUA-086', 'ISR-029', 'QUO-095', 'REP-031', 'REP-032', 'RET-017'],
};

/** Their cases take the part of the broker that stops or falls behind, so no node of the subject is lost. */
const withFakeBroker: readonly RequirementId[] = ['REG-006', 'ISR-024'];

/** Returns the faults under which the requirement must have held. A user's own requirement has none. */
export function faultsOfRequirement(name: string): Fault[] {
  const id = name as RequirementId;
  const listed = faultNames.filter((fault) => byFault[fault].includes(id));
  if (listed.length > 0 || withFakeBroker.includes(id)) return listed;

  // A client sees only a proxy, which imitates its faults.
  const { trigger, profile } = requirements[id] ?? {};
  return trigger === 'node-loss' && profile !== 'client' ? ['lost-node'] : [];
}

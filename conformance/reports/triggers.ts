/**
 * What it takes to violate a requirement: ordinary traffic, a fault or a rare request, or invalid input.
 *
 * Shape   the numbers of the requirements, by area. A requirement that is in neither list needs a fault, a race, or a setting or request that
 *         few applications use. An application that ends, restarts or falls silent is ordinary; a broker that does is a fault.
 * Source  OURS: model-labelled from the requirements.
 */

/** From the most common. */
export const triggers = ['ordinary', 'fault', 'invalid'] as const;
export type Trigger = (typeof triggers)[number];

type Numbers = Readonly<Record<string, readonly number[]>>;

const ordinary: Numbers = {
  WIRE: [1, 3, 4, 5, 19, 22],
  RSP: [1, 2, 3, 4],
  PIPE: [1],
  PURG: [1, 4, 5, 6],
  BAT: [1, 3, 8],
  META: [1, 2, 5, 6, 8, 13, 14, 15, 17, 26, 34],
  TOP: [7, 10, 19, 23, 24, 26, 30, 45, 59],
  PRD: [1, 7, 9],
  VAL: [8, 13],
  IDM: [11, 17],
  FET: [1, 3, 4, 6, 7, 9, 15, 16, 21, 25, 29, 41, 42],
  FSN: [1, 5, 7, 8],
  LOF: [1, 2, 3, 4, 19],
  RET: [1, 2, 5, 11],
  DRC: [1],
  CMP: [1, 2, 6, 9],
  MARK: [1, 3, 4, 6, 7, 8, 23],
  GRP: [4, 6, 7, 8, 15, 16, 28, 29, 38, 39],
  GOF: [2, 4, 6, 22],
  TXN: [2, 4, 5, 10, 12, 23],
  CGP: [1, 2, 3, 5, 12, 40],
  GUA: [1, 2, 3, 4, 11],
  AUN: [4, 12, 22],
};

const invalid: Numbers = {
  WIRE: [8, 11, 12, 13, 15, 16, 18, 21],
  BAT: [2, 5, 11],
  META: [7, 21],
  TOP: [1, 6, 17, 25, 27, 31, 34],
  PRD: [2, 10, 11, 12, 13, 14, 15, 21, 22, 26, 27, 29],
  VAL: [1, 2, 3, 4, 5, 9, 11, 19],
  IDM: [4, 13, 14],
  FET: [20, 23],
  FSN: [2, 12],
  LOF: [6],
  CFG: [4, 11, 12, 27],
  DRC: [4],
  DIR: [15],
  OLD: [5, 6, 7, 8, 30],
  RAS: [1],
  GRP: [14, 20, 26],
  GOF: [8],
  TXN: [8, 24],
  CGP: [9, 22],
  QTA: [26],
};

const idsOf = (numbers: Numbers): string[] =>
  Object.entries(numbers).flatMap(([area, all]) =>
    all.map((each) => `${area}-${String(each).padStart(3, '0')}`),
  );

export const labelledTriggers: ReadonlyMap<string, Trigger> = new Map([
  ...idsOf(ordinary).map((id) => [id, 'ordinary'] as const),
  ...idsOf(invalid).map((id) => [id, 'invalid'] as const),
]);

export const triggerOf = (requirement: string): Trigger => labelledTriggers.get(requirement) ?? 'fault';

/** Requests that few applications send, whatever the requirement. It is matched with the name of the case and the check. */
export const rareRequests =
  /exactly min_bytes|limit=0\b|number of entries for the topic|moved-start|beginning-deleted/;

/** Requests that no correct client sends, in the same way. */
export const invalidRequests = /at offset -\d|name-twice/;

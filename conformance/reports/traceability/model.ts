/**
 * Every requirement must be linked to its chapter, code, cases, mutants and published verdicts. The *ledger*
 * has all these links. `collect.ts` reads it from files, `gates.ts` checks it, and `render.ts` writes its
 * pages.
 */
import type { Requirement } from '../../../spec/requirements/define.ts';
import type { Exemption } from '../../../spec/requirements/exemptions.ts';
import type { Mutant } from '../../mutants/source/format.ts';
import type { CommittedVerdicts } from './verdict-file.ts';

export interface Place {
  readonly path: string;
  readonly line: number;
}

export interface Mark extends Place {
  readonly id: string;
  /** `declaration`: `@requirement` in a docstring; `line`: `// AREA-NNN` at the deciding line. */
  readonly kind: 'declaration' | 'line';
}

export interface CaseEntry {
  readonly id: string;
  readonly path: string;
  /** The line of its id, if the file has several cases and spells that id out. */
  readonly line?: number;
  readonly why: string;
  readonly checks: readonly string[];
  readonly mayCrash?: boolean | undefined;
}

/** Vectors and fixtures: data that any language can run, evidence for the ids it names. */
export interface VectorEntry {
  readonly path: string;
  readonly requirements: readonly string[];
  readonly shows: string;
}

/** A question that releases, or honest implementations, answer differently. */
export interface Ambiguity {
  readonly id: string;
  readonly question: string;
  readonly observed: readonly {
    readonly product: string;
    readonly release: string;
    readonly answer: string;
  }[];
  readonly permitted: readonly string[];
  readonly rationale: string;
  readonly requirements: readonly string[];
}

/** The last verdict of one subject on one requirement. */
export interface VerdictEntry {
  readonly subject: string;
  readonly requirement: string;
  readonly state: string;
  /** One of the cases of the requirement has changed since. */
  readonly isStale: boolean;
}

/** The ids of the cases that have not run on a product in today's form, and of their requirements. */
export interface StaleResults {
  readonly cases: ReadonlySet<string>;
  readonly requirements: ReadonlySet<string>;
}

/** A product with its committed verdicts; `file` is the name of their file without `.json`. */
export interface Product {
  readonly file: string;
  readonly verdicts: CommittedVerdicts;
  /** Absent if the ledger was collected without the digests of the cases. */
  readonly stale?: StaleResults;
}

export interface Chapter {
  readonly path: string;
  readonly slug: string;
  readonly title: string;
  /** Every marker `{{AREA-NNN}}`, in reading order. */
  readonly splices: readonly (Place & { readonly id: string })[];
}

export interface Ledger {
  readonly requirements: ReadonlyMap<string, Requirement>;
  readonly chapters: readonly Chapter[];
  readonly marks: readonly Mark[];
  readonly cases: readonly CaseEntry[];
  /** The cases that need no broker. */
  readonly libraryCases: readonly CaseEntry[];
  readonly vectors: readonly VectorEntry[];
  readonly mutants: readonly Mutant[];
  readonly exemptions: ReadonlyMap<string, Exemption>;
  /** id → hash of the text as it was when its code and cases were last read. */
  readonly lock: ReadonlyMap<string, string>;
  readonly verdicts: readonly VerdictEntry[];
  /** The reference's state of each requirement that only `libraryCases` check. Only the site has them. */
  readonly libraryStates?: ReadonlyMap<string, string>;
  readonly products: readonly Product[];
  /** Client libraries. */
  readonly clients: readonly Product[];
  readonly ambiguities: readonly Ambiguity[];
  /** The content of spec/challenges.json. */
  readonly challenges: unknown;
  /** True when the file or folder is in the clone. */
  readonly exists: (path: string) => boolean;
  /** Text of a file of the clone. */
  readonly source: (path: string) => string | undefined;
}

/** One problem. `gate` names the check, `id` the requirement, case or mutant. */
export interface Finding {
  readonly gate: string;
  readonly id: string;
  readonly message: string;
}

/**
 * Builds the header of a report: versions of runner and cases, the subject, the environment and the options
 * of the run.
 */

import { arch, cpus, platform } from 'node:os';
import { requirements } from '../../../spec/requirements/index.ts';
import { ownRequirements } from '../../../spec/requirements/own.ts';
import type { CaseOutline } from '../../case.ts';
import { digest } from '../../driver/chance.ts';
import { type Derivation, derivationOf } from '../../driver/subject/apache-release.ts';
import type { Session } from '../../driver/subject/session.ts';
import type { Claims } from '../../judging/claims.ts';
import type { Header } from '../../judging/report.ts';
import { canonical } from '../canonical.ts';
import { caseDigest } from '../case-result.ts';

/** The options of the command line. */
export interface Invocation {
  readonly argv: readonly string[];
  readonly out?: string;
  readonly seed: number;
  readonly shard?: string;
  readonly shardPlan?: string;
  readonly quick?: true;
  readonly jobs: number;
  readonly select: readonly string[];
  readonly skip: readonly string[];
  readonly timeoutScale: number;
}

/** Version and commit of ktck. */
export interface ToolFacts {
  readonly version: string;
  readonly commit: string;
}

/** The facts about a subject in the header. */
export interface SubjectFacts {
  readonly name: string;
  readonly version: string;
  readonly address: string;
  readonly kind: string;
  readonly capabilities: readonly string[];
  readonly apiVersions?: Readonly<Record<string, string>>;
  readonly untestableFeatures?: Readonly<Record<string, string>>;
  readonly derivedFrom?: Derivation | undefined;
  readonly measuredRttMs?: number;
}

/** Returns the facts about a broker, from the session of its first cluster. */
export function brokerFacts(session: Session, measuredRttMs: number): SubjectFacts {
  const { subject, advertised } = session;
  const { name, version, address, capabilities } = subject;
  return {
    name,
    version,
    address,
    kind: capabilities.has('restart') ? 'started' : 'attached',
    capabilities: [...capabilities],
    apiVersions: Object.fromEntries([...advertised].map(([api, { min, max }]) => [api, `${min}-${max}`])),
    derivedFrom: derivationOf(session),
    measuredRttMs,
  };
}

/** Returns the versions and digests that identify the present cases and requirements in a header. */
export const suiteFacts = (
  suite: readonly CaseOutline[],
  release: string,
  version: string,
): Header['suite'] => ({
  version,
  revision: release,
  requirementSetDigest: digest(canonical(requirements)),
  casesDigest: digest(suite.map((definition) => caseDigest(definition)).join('\n')),
  ...(ownRequirements() && { ownRequirements: ownRequirements()! }),
});

/** Builds the header of a report. */
export function headerOf(
  subject: SubjectFacts,
  suite: readonly CaseOutline[],
  claims: Claims,
  invocation: Invocation,
  tool: ToolFacts,
): Header {
  const { apiVersions = {}, untestableFeatures, derivedFrom, measuredRttMs = 0 } = subject;
  const startedAt = new Date().toISOString();
  return {
    schemaVersion: 1,
    runId: digest(`${startedAt}${process.pid}${subject.address}`).slice(0, 16),
    startedAt,
    tool: { name: 'ktck', ...tool, node: process.version },
    suite: suiteFacts(suite, claims.release, tool.version),
    subject: {
      name: subject.name,
      version: subject.version,
      kind: subject.kind,
      address: subject.address,
      claims: { ...claims, capabilities: [...subject.capabilities].sort() },
      ...(untestableFeatures && { untestableFeatures }),
      ...(derivedFrom && { derivedFrom }),
      identity: { apiVersionsDigest: digest(canonical(apiVersions)), apiVersions },
    },
    environment: { os: platform(), arch: arch(), cpus: cpus().length, ci: Boolean(process.env.CI) },
    invocation: { ...invocation, measuredRttMs: Math.round(measuredRttMs * 1000) / 1000 },
    redactions: [],
  };
}

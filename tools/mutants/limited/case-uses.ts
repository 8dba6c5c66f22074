/**
 * What each case uses of a broker without limitations, so that a limitation needs to run only the cases that
 * it touches.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { limitationsOf } from '../../../adapters/reference/limited-adapter.ts';
import type { CaseDefinition } from '../../../conformance/case.ts';
import { digest } from '../../../conformance/driver/chance.ts';
import { asList } from '../../../conformance/driver/client/destinations.ts';
import type { Sent } from '../../../conformance/driver/security/refusals.ts';
import { checkedState } from '../../../conformance/judging/verdict/case-outcomes.ts';
import type { RequirementId } from '../../../spec/requirements/index.ts';
import { briefly, type LimitedBroker, runLimited, runnableCases, versionsOf } from './limited-run.ts';

interface Use {
  readonly versions: Record<string, number[]>;
  readonly settings: readonly string[];
  /** The requirements that passed. */
  readonly verdicts: readonly RequirementId[];
}

export interface UsingCase extends Use {
  readonly definition: CaseDefinition;
}

/** Runs the cases that apply. With `cacheFile` a case runs again only when its definition has changed. */
export async function usesOf(cases: readonly CaseDefinition[], cacheFile?: string): Promise<UsingCase[]> {
  const cache: Record<string, Use> =
    cacheFile && existsSync(cacheFile) ? JSON.parse(readFileSync(cacheFile, 'utf8')) : {};
  const found: UsingCase[] = [];
  for (const definition of await runnableCases(cases)) {
    const key = digest(`${JSON.stringify(definition)}${definition.run}`);
    cache[key] ??= await useOf(definition);
    if (cache[key].verdicts.length > 0) found.push({ definition, ...cache[key] });
  }
  if (cacheFile) {
    mkdirSync(dirname(cacheFile), { recursive: true });
    writeFileSync(cacheFile, JSON.stringify(cache));
  }
  return found;
}

async function useOf(definition: CaseDefinition): Promise<Use> {
  const versions: Use['versions'] = {};
  const settings = new Set<string>();
  const request = (sent: Sent): Sent => {
    const { api, version, body } = sent;
    versions[api] = [...new Set([...(versions[api] ?? []), version])];
    for (const { configs } of asList(body.topics ?? body.resources))
      for (const { name } of asList(configs)) settings.add(String(name));
    return sent;
  };
  const results = await runLimited({ names: [], brokers: 1 }, briefly(definition, []), {
    observer: { request },
  });
  const verdicts = definition.checks.filter((id) => checkedState(id, results) === 'covered-pass');
  return { versions, settings: [...settings], verdicts };
}

export function touches(
  name: string,
  { definition, versions, settings }: UsingCase,
  { brokers }: LimitedBroker,
): boolean {
  const [kind, what = ''] = name.split(':');
  const limitation = limitationsOf([name])[0]!;
  if (limitation.versions && kind !== 'design') {
    const { min = 0, max = -1 } = versionsOf([name], what) ?? {};
    return (
      (definition.apis?.[what] ?? -1) > max || (versions[what] ?? []).some((one) => one < min || one > max)
    );
  }
  if (limitation.hasOtherClientIds) return (definition.nodes ?? 1) > 1 && definition.destructive === true;
  if (limitation.config)
    return definition.waitsFor?.includes(what === 'no-cleaner' ? 'compaction' : 'retention') ?? false;
  if (what !== '' && kind !== 'fault' && kind !== 'design') return settings.includes(what);
  const isOfPlacement = what === '' && !limitation.nodeId;
  if (isOfPlacement && Math.max(brokers, definition.nodes ?? 1) === 1) return false;
  return limitation.apis?.some((api) => api in versions) ?? true;
}

/** Renders the page about the run itself: the subject with its API versions, the tool and the machine. */
import type { VNode } from 'preact';
import type { Report } from '../../judging/report.ts';
import { faultsText } from '../../judging/timeline/fault-counts.ts';
import { wholeRunCommand } from '../../runner/command-line.ts';
import { h } from './element.ts';
import { command, page, row, table } from './parts.ts';

/** Renders the page with the facts of the run, such as its subject and its slowest cases. */
export function runPage(report: Report): VNode {
  const { header, footer, summary } = report;
  const { subject, invocation, tool, suite, environment, mergedFrom, recheckOf } = header;
  const version = subject.version === 'unknown' ? [] : [subject.version];
  const facts: readonly (readonly [string, string])[] = [
    ['Subject', `${[subject.name, ...version].join(' ')} (${subject.address})`],
    ['Supports', subject.claims.capabilities.join(', ')],
    ['Profiles and release', `${subject.claims.profiles.join(', ')}; ${subject.claims.release}`],
    ['Tool', `ktck ${tool.version} (${tool.commit}) on Node ${tool.node}`],
    ['Requirements', suite.requirementSetDigest.slice(0, 16)],
    ['Cases', suite.casesDigest.slice(0, 16)],
    ['Machine', `${environment.os} ${environment.arch}, ${environment.cpus} processors`],
    ['Seed, jobs', `${invocation.seed}, ${invocation.jobs}`],
    ['Round trip', `${invocation.measuredRttMs} ms, deadlines × ${invocation.timeoutScale}`],
    ...(summary.faults ? [['Injected faults', faultsText(summary.faults)] as const] : []),
    ...(summary.faultLimits ? [['Limits', summary.faultLimits.join(' ')] as const] : []),
    ['Started, finished', `${header.startedAt}, ${footer.finishedAt}`],
    ...(mergedFrom ? [['Merged', `from ${mergedFrom.length} runs`] as const] : []),
    ...(recheckOf ? [['Re-evaluated', `from the evidence of the run ${recheckOf}`] as const] : []),
    ['Exit code', [summary.exitCode, summary.exitReason ?? []].flat().join(': ')],
  ];
  const versions = Object.entries(subject.identity.apiVersions).sort(([a], [b]) => (a < b ? -1 : 1));
  return page('/run', 'Run', [
    h(
      'dl',
      { class: 'facts' },
      facts.flatMap(([term, text]) => [h('dt', {}, term), h('dd', {}, text)]),
    ),
    h('p', {}, 'Repeat the run:'),
    command(wholeRunCommand(invocation)),
    h('h3', {}, 'Advertised versions'),
    table(
      'Advertised versions',
      ['API', 'versions'],
      versions.map(([api, range]) => row([api, range])),
    ),
    h('h3', {}, 'Slowest cases'),
    table(
      'Slowest cases',
      ['case', 'time'],
      summary.slowest.map((each) => row([each.caseId, `${each.durationMs} ms`])),
    ),
  ]);
}

/** Renders the small parts that all pages of the HTML report use, such as tables, badges and links. */

import type { ComponentChild, VNode } from 'preact';
import type { Report, RequirementState } from '../../judging/report.ts';
import type { CaseResult, Verdict } from '../../judging/result.ts';
import { caseName } from '../../judging/result.ts';
import { headlineOf } from '../headline.ts';
import { verdictWords } from '../verdict-words.ts';
import { h } from './element.ts';

/** A verdict as a coloured word, with a sign for readers who do not see the colour. */
export function badge(verdict: Verdict | RequirementState | 'breaks'): VNode {
  const signs: Readonly<Record<string, string>> = {
    pass: '✓',
    'covered-pass': '✓',
    fail: '✗',
    'covered-fail': '✗',
    breaks: '✗',
    crash: '✗',
    timeout: '✗',
    warn: '!',
    'covered-warn': '!',
  };
  const words: Readonly<Record<string, string>> = {
    ...verdictWords,
    'covered-pass': 'met',
    'covered-fail': 'violated',
    'covered-warn': 'warning',
    excluded: 'not applicable',
    'not-selected': 'not run',
  };
  const sign = signs[verdict] ?? '○';
  return h('span', { class: `badge ${toneOf(verdict)}` }, [
    h('span', { 'aria-hidden': 'true' }, `${sign} `),
    words[verdict] ?? verdict,
  ]);
}

/** The class that colours a verdict. */
export function toneOf(verdict: Verdict | RequirementState | 'breaks'): 'good' | 'bad' | 'warn' | 'calm' {
  if (verdict === 'pass' || verdict === 'covered-pass') return 'good';
  if (['fail', 'breaks', 'crash', 'timeout', 'kit-fault', 'harness-fault', 'covered-fail'].includes(verdict))
    return 'bad';
  return ['warn', 'covered-warn', 'inconclusive'].includes(verdict) ? 'warn' : 'calm';
}

/** Renders the answer of the run in its colour, and its scope. */
export function headlineView(report: Report): VNode {
  const { tone, answer, scope } = headlineOf(report);
  return h('p', { class: `headline ${tone}` }, [answer, ' ', h('span', {}, scope)]);
}

export const requirementLink = (id: string): VNode =>
  h('a', { href: `#/requirements/${id}`, class: 'id' }, id);

export const caseLink = (id: string): VNode => h('a', { href: `#/cases/${id}` }, id);

/** Opens the page of the case at this result. */
export function resultLink(caseId: string, axes: CaseResult['axes']): VNode {
  const name = caseName(caseId, axes);
  return name === caseId
    ? caseLink(caseId)
    : h('a', { href: `#/cases/${caseId}?${encodeURI(name.slice(caseId.length))}` }, name);
}

/** A command with a button that copies it. */
export const command = (text: string): VNode =>
  h('div', { class: 'command' }, [
    h('code', {}, text),
    h('button', { type: 'button', class: 'copy', 'data-copy': text }, 'Copy'),
  ]);

/** A page of the report: shown alone when its address is in the hash. */
export const page = (route: string, title: string, children: readonly ComponentChild[]): VNode =>
  h('section', { class: 'page', 'data-route': route, 'aria-labelledby': titleId(route) }, [
    h('h2', { id: titleId(route), tabIndex: -1 }, title),
    ...children,
  ]);

/** Returns the element id of a page's heading. */
const titleId = (route: string): string => `title${route.replace(/[^A-Za-z0-9]+/g, '-')}`;

/** A table with a caption for screen readers, in a box that scrolls when it is wide. */
export const table = (
  caption: string,
  heads: readonly string[],
  rows: readonly VNode[],
  className = '',
): VNode =>
  h('div', { class: 'scroll', tabIndex: 0, role: 'region', 'aria-label': caption }, [
    h('table', { class: className }, [
      h('caption', { class: 'unseen' }, caption),
      h(
        'thead',
        {},
        h(
          'tr',
          {},
          heads.map((text) => h('th', { scope: 'col' }, text)),
        ),
      ),
      h('tbody', {}, rows),
    ]),
  ]);

/** Renders a table row whose first cell is its header. */
export const row = (
  cells: readonly ComponentChild[],
  attributes: Readonly<Record<string, string>> = {},
): VNode =>
  h(
    'tr',
    attributes,
    cells.map((cell, i) => (i === 0 ? h('th', { scope: 'row' }, cell) : h('td', {}, cell))),
  );

/** A row of choices above a list, and a field to search it. */
export const filters = (list: string, choices: readonly (readonly [string, string, number])[]): VNode =>
  h('div', { class: 'filters', role: 'search', 'data-list': list }, [
    h('label', {}, [
      h('span', { class: 'unseen' }, `Search ${list}`),
      h('input', { type: 'search', placeholder: `Search ${list} …`, autocomplete: 'off' }),
    ]),
    h('div', { class: 'choices', role: 'group', 'aria-label': `Filter ${list}` }, [
      h('button', { type: 'button', 'data-choice': '', 'aria-pressed': 'true' }, 'all'),
      ...choices
        .filter(([, , count]) => count > 0)
        .map(([value, text, count]) =>
          h('button', { type: 'button', 'data-choice': value, 'aria-pressed': 'false' }, [
            `${text} `,
            h('span', { class: 'count' }, String(count)),
          ]),
        ),
    ]),
    h('p', { class: 'found', role: 'status' }, ''),
  ]);

export const withCommas = (parts: readonly VNode[]): (VNode | string)[] =>
  parts.flatMap((part, i) => (i === 0 ? [part] : [', ', part]));

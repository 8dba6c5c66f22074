/** Renders a known bug of the tested release of Apache Kafka, with its evidence. */
import type { VNode } from 'preact';
import type { KnownBug } from '../../judging/result.ts';
import { bugTitle, evidenceLines, violatedBy } from '../known-bugs.ts';
import { h } from './element.ts';
import { caseLink, requirementLink } from './parts.ts';

export const knownBugView = (bug: KnownBug): VNode =>
  h('div', { class: 'notice' }, [
    h('p', {}, [h('b', {}, 'Known bug '), `${bugTitle(bug)}.`]),
    h('p', {}, [
      caseLink(bug.case),
      ' shows that it violates',
      ...violatedBy(bug).flatMap((id) => [' ', requirementLink(id)]),
      '. It does not count for the exit code.',
    ]),
    h(
      'ul',
      {},
      evidenceLines(bug).map((line) => h('li', {}, line)),
    ),
  ]);

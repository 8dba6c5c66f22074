/**
 * Writes a report as JUnit XML, for GitLab, Jenkins and most other CI servers. Each mechanism is a
 * `testsuite`. A `failure` is a violated MUST, and an `error` any other end that decides nothing or ends the
 * broker.
 *
 * Source  there is no official definition; spec/schemas/junit.xsd is the part that Jenkins, GitLab and GitHub
 *         actions read alike.
 */

import type { Report } from '../../judging/report.ts';
import { type Markup, templateWith } from './markup.ts';
import { countsOf, type TestRow, testRowsOf } from './test-rows.ts';
import { escapeXml } from './xml.ts';

const xml = templateWith(escapeXml);

export function renderJunit(report: Report): string {
  const { subject, startedAt } = report.header;
  const rows = testRowsOf(report);
  const suites = Map.groupBy(rows, ({ mechanism }) => mechanism);
  const name = `${subject.name} ${subject.version}`.trim();
  const timestamp = startedAt.replace(/(\.\d+)?Z$/, '');
  return xml`<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="${name}"${totals(rows)}>
${[...suites].map(([slug, mine]) => suiteOf(slug, mine, timestamp))}</testsuites>
`.source;
}

/** Renders the rows of one mechanism as a `testsuite` element. */
function suiteOf(slug: string, rows: readonly TestRow[], timestamp: string): Markup {
  const skipped = countsOf(rows).skipped;
  const attributes = xml`${totals(rows)} skipped="${skipped}" timestamp="${timestamp}"`;
  return xml`  <testsuite name="${slug}"${attributes}>\n${rows.map(testcaseOf)}  </testsuite>\n`;
}

/** Renders the XML attributes that count tests, failures, errors and time. */
function totals(rows: readonly TestRow[]): Markup {
  const { failed, error } = countsOf(rows);
  const time = rows.reduce((sum, { durationMs }) => sum + durationMs, 0);
  return xml` tests="${rows.length}" failures="${failed}" errors="${error}" time="${seconds(time)}"`;
}

/** Renders a row as a `testcase` element. */
function testcaseOf(row: TestRow): Markup {
  const { name, mechanism, durationMs } = row;
  const head = xml`    <testcase name="${name}" classname="${mechanism}" time="${seconds(durationMs)}"`;
  const body = bodyOf(row);
  return body ? xml`${head}>\n      ${body}\n    </testcase>\n` : xml`${head}/>\n`;
}

/** Renders the element inside a `testcase` that holds its failure, skip or output. */
function bodyOf({ outcome, verdict, message, details }: TestRow): Markup | undefined {
  if (message === undefined) return undefined;
  // GitLab shows the text and drops the attribute.
  const text = [message, ...details.filter((line) => line !== message)].join('\n');
  if (outcome === 'passed') return xml`<system-out>${text}</system-out>`;
  if (outcome === 'skipped') return xml`<skipped message="${message}">${text}</skipped>`;
  const element = outcome === 'failed' ? 'failure' : 'error';
  return xml`<${element} type="${verdict}" message="${message}">${text}</${element}>`;
}

const seconds = (ms: number): string => (ms / 1000).toFixed(3);

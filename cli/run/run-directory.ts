/**
 * `dir:PATH`: checks a data directory like `ktck check`, and reports a verdict for each requirement.
 *
 * Errors  `CommandError` 65 for a path that is no directory, or has no files of Kafka.
 */
import { resolve } from 'node:path';
import type { Finding } from '../../conformance/inspect/finding.ts';
import { nodeTree } from '../../conformance/inspect/node-tree.ts';
import { type DirectoryTree, joinPath } from '../../conformance/inspect/source.ts';
import type { Claims } from '../../conformance/judging/claims.ts';
import type { Evidence } from '../../conformance/judging/result.ts';
import { directoryCases, directoryResult } from '../../conformance/runner/other-subjects/directory-cases.ts';
import { inspected, refuseInside } from '../inspect.ts';
import { chosenCases } from './chosen-cases.ts';
import { type ReportRequest, RunReport, reportPath, type SubjectRun } from './run-report.ts';

/**
 * The depth to which files are listed: the log directories of a node, their partitions, and the files in
 * these.
 */
const deepest = 4;
/** The evidence of a finding has this many bytes before and after it, and at most `mostBytes` in all. */
const aroundBytes = 32;
const mostBytes = 512;

export function runOnDirectory(request: ReportRequest, claims: Claims, seed: number): SubjectRun {
  const path = request.address.replace(/^dir:/, '');
  refuseInside(reportPath(request), path, '--out');
  const inspection = inspected(path);
  const tree = nodeTree(path);
  const all = directoryCases(inspection);
  const { cases, facts: choice } = chosenCases(all, request);
  const report = new RunReport(request);
  const facts = { name: path, version: 'unknown', address: request.address, kind: 'directory' };
  report.opened({ ...facts, capabilities: ['dataDir'] }, all, claims, { seed, jobs: 1, ...choice });
  const run = { subject: { address: `dir:${resolve(path)}` }, seed, claims };
  const files = filesIn(tree, '', deepest);
  const evidence = (finding: Finding): Evidence | undefined => bytesOf(tree, finding, report);
  const results = cases.map((each) => directoryResult(each, { inspection, files, run, evidence }));
  for (const result of results) report.judged(result);
  return report.finish({ results, leftovers: [] });
}

/** Lists the files below a path, down to this depth. */
function filesIn(tree: DirectoryTree, path: string, depth: number): string[] {
  return tree.list(path).flatMap(({ name, kind }) => {
    const below = joinPath(path, name);
    if (kind !== 'directory') return kind === 'file' ? [below] : [];
    return depth === 0 ? [] : filesIn(tree, below, depth - 1);
  });
}

/** Stores the bytes of a finding, and some around them, as evidence. */
function bytesOf(tree: DirectoryTree, finding: Finding, report: RunReport): Evidence | undefined {
  const { file, start, end } = finding;
  if (start === undefined || end === undefined) return undefined;
  const from = Math.max(0, start - aroundBytes);
  const source = tree.open(file);
  const bytes = source.read(from, Math.min(end - from + aroundBytes, mostBytes)).slice();
  source.close();
  const length = Math.max(0, Math.min(end - start, bytes.length - (start - from)));
  return {
    kind: 'dir',
    ...report.folder.store(bytes),
    bytes: bytes.length,
    range: { offset: start - from, length },
    label: `${file}, from byte ${from}`,
    at: start,
  };
}

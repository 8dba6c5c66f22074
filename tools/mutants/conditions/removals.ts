/**
 * Lists the conditions of a source file, each with the constant that removes it.
 *
 * Shape   a condition is the test of an `if`, of a `?:` or of a `filter`, or an operand of `&&` or `||`. One
 *         that consists of others is removed part by part.
 */
import ts from 'typescript';
import type { Mutation } from '../score/instrument.ts';
import { type Change, decidingNodes, identified } from '../score/mutations.ts';

export function removalsOf(file: string, text: string): Mutation[] {
  const source = ts.createSourceFile(file, text, ts.ScriptTarget.Latest, true);
  const changes = decidingNodes(source)
    .filter((node) => !consistsOfConditions(node))
    .flatMap((node) => constantsFor(node).map((to): Change => ({ node, operator: 'RemovedCondition', to })));
  return identified(source, changes);
}

const isAnd = (node: ts.Node): boolean =>
  ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.AmpersandAmpersandToken;
const isOr = (node: ts.Node): boolean =>
  ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.BarBarToken;

const consistsOfConditions = (node: ts.Node): boolean =>
  ts.isParenthesizedExpression(node) ? consistsOfConditions(node.expression) : isAnd(node) || isOr(node);

function constantsFor(node: ts.Node): string[] {
  const { parent } = node;
  if (isAnd(parent)) return ['true'];
  if (isOr(parent)) return ['false'];
  if (ts.isConditionalExpression(parent)) return parent.condition === node ? ['true', 'false'] : [];
  // An early exit that is always taken removes the rest of its function, and not a condition.
  if (ts.isIfStatement(parent)) return isEarlyExit(parent) ? ['false'] : ['true', 'false'];
  return ts.isArrowFunction(parent) && parent.body === node && isFilter(parent.parent) ? ['true'] : [];
}

function isEarlyExit({ thenStatement, elseStatement }: ts.IfStatement): boolean {
  const last = ts.isBlock(thenStatement) ? thenStatement.statements.at(-1) : thenStatement;
  const exits = [ts.isReturnStatement, ts.isContinueStatement, ts.isBreakStatement, ts.isThrowStatement];
  return elseStatement === undefined && last !== undefined && exits.some((isExit) => isExit(last));
}

const isFilter = (node: ts.Node): boolean =>
  ts.isCallExpression(node) &&
  ts.isPropertyAccessExpression(node.expression) &&
  node.expression.name.text === 'filter';

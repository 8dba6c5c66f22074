/** Says which faults the runner cannot cause or see on nodes that `commands` start. */
import { hasSeveralNodes } from '../cluster-handlers.ts';
import type { LaunchOptions } from '../launch-options.ts';

/** Returns sentences for the summary and for `ktck doctor`; none if the nodes are processes of the runner. */
export function limitsOfCommands(options: LaunchOptions): string[] {
  if (!('commands' in options)) return [];
  const { commands, control } = options;
  const limits = ['Nodes that commands start get no power loss, no torn append and no kill at a file.'];

  if (commands.wait === undefined) limits.push('Without commands.wait, ktck does not see a node exit.');
  if (!hasSeveralNodes(options)) return limits;

  if (control.includes('partition'))
    limits.push(
      '"partition" cuts only the ports that ktck passes to the nodes. If their peers are fixed, use commands.isolate instead.',
    );
  else if (commands.isolate === undefined) limits.push('Without commands.isolate, no node is cut off.');
  else limits.push('A node is cut off from all others at once, and single links are not cut.');
  return limits;
}

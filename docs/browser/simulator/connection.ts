/**
 * Starts the worker that runs the reference, and talks to it.
 *
 * Shape   the worker's source comes in a script of its own, because a page that was opened from the disk may
 *         not load workers from files.
 * Errors  the promises reject if that script is missing.
 */
import type { Answer, Command } from '../../simulator/commands.ts';
import { loadAsset } from '../addresses.ts';

export interface Connection {
  ask(command: Command): Promise<Answer>;
  close(): void;
}

/** `name` is `reference`, or the id of a mutant. */
export function connect(name: string): Connection {
  const waiting: ((answer: Answer) => void)[] = [];
  const started = loadAsset<string>('simulator/', name).then((source) => {
    const worker = new Worker(URL.createObjectURL(new Blob([source], { type: 'text/javascript' })));
    worker.onmessage = ({ data }) => waiting.shift()?.(data);
    worker.onerror = ({ message }) => waiting.shift()?.({ failure: message });
    return worker;
  });
  return {
    ask: (command) =>
      new Promise((resolve) => {
        const send = (worker: Worker): void => {
          waiting.push(resolve);
          worker.postMessage(command);
        };
        started.then(send, (error: Error) => resolve({ failure: error.message }));
      }),
    close: () =>
      void started.then(
        (worker) => worker.terminate(),
        () => undefined,
      ),
  };
}

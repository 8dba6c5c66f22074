/** The worker in which the reference runs, so that the page stays responsive. */
import { type Answer, answerTo, type Command } from './commands.ts';

interface WorkerScope {
  onmessage: (event: { readonly data: Command }) => void;
  postMessage(answer: Answer): void;
}

const scope = globalThis as unknown as WorkerScope;
scope.onmessage = ({ data }) => scope.postMessage(answerTo(data));

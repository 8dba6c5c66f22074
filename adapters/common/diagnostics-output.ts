/**
 * A report shows what the nodes printed at the time of a failure. A user's adapter may offer that text only
 * through `diagnostics()`, without times. This file reads it between operations, and so gives each line an
 * approximate time.
 */
import { type Subject, wholeSubject } from '../../conformance/driver/subject/subject.ts';
import { OutputLog } from './output-log.ts';

const intervalMs = 100;

export function withDiagnosticsAsOutput(subject: Subject): Subject {
  const log = new OutputLog();
  let dueMs = 0;
  const read = (): void => {
    const beganMs = performance.now();
    try {
      log.add(String(subject.diagnostics() ?? ''));
    } catch (error) {
      log.add(`[diagnostics() of the adapter failed: ${error}]\n`);
    }
    // An adapter that runs a command for it is asked less often.
    dueMs = beganMs + Math.max(intervalMs, 100 * (performance.now() - beganMs));
  };
  const call: Subject['call'] = async (operation, args) => {
    // An adapter may forget the output of a process that it stops.
    if (operation === 'node.stop') read();
    const answer = await subject.call(operation, args);
    if (performance.now() >= dueMs) read();
    return answer;
  };
  const outputs: Subject['outputs'] = (sinceMs) => {
    read();
    return [{ node: wholeSubject, lines: log.linesSince(sinceMs) }];
  };
  return { ...subject, call, outputs };
}

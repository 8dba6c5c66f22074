/**
 * Saves a simulation in which a rule was broken, and reads it again for `ktck sim --replay`.
 *
 * Errors  `CommandError` 65 for a file of another form, 64 for a folder that cannot be written.
 * Source  spec/schemas/simulation.schema.json
 */

import { join } from 'node:path';
import { asTyped } from '../../conformance/driver/as-typed.ts';
import { saveFile } from '../../conformance/reports/own-files.ts';
import type { RunPlan } from '../../reference/simulation/run-plan.ts';
import { type SimulationResult, simulate } from '../../reference/simulation/simulation.ts';
import schema from '../../spec/schemas/simulation.schema.json' with { type: 'json' };
import { CommandError, exitCodes } from '../exit.ts';
import { checked, contentOf } from '../io/schema-check.ts';
import { readText } from '../io/text-input.ts';
import { makeDirectories } from '../run/report-folder.ts';
import { spaceTimeDiagram } from './diagram.ts';

export interface SavedSimulation {
  readonly schemaVersion: 1;
  readonly violation: string;
  readonly trace: string;
  readonly plan: RunPlan;
}

/** How much of the time before the violation is drawn. */
const drawnMs = 1_500;

export function readSimulation(path: string): SavedSimulation {
  const refuse = (why: string): CommandError =>
    new CommandError(
      exitCodes.badData,
      `${path} is not a simulation saved by ${asTyped('ktck sim')}: ${why}.`,
    );
  const text = readText(path, 'The simulation');
  return checked<SavedSimulation>(
    schema,
    contentOf(() => JSON.parse(text), refuse),
    refuse,
  );
}

/** Writes the plan, and a diagram of what happened before the violation. Returns the paths. */
export function saveSimulation(
  folder: string,
  plan: RunPlan,
  { violation, hash }: SimulationResult,
): readonly [file: string, diagram: string] {
  const { message, atMs } = violation!;
  const saved: SavedSimulation = { schemaVersion: 1, violation: message, trace: hash, plan };
  const name = join(folder, `${plan.mode}-${plan.seed}`);
  try {
    makeDirectories(folder);
    const file = saveFile(`${name}.json`, `${JSON.stringify(saved, undefined, 2)}\n`);
    return [file, saveFile(file.replace(/json$/, 'svg'), diagramOf(plan, atMs))];
  } catch (error) {
    const why = (error as Error).message;
    throw new CommandError(
      exitCodes.usage,
      `The simulation cannot be saved: ${why}. Choose another folder with --out.`,
    );
  }
}

/** Runs the plan again to see the messages between the nodes. */
function diagramOf(plan: RunPlan, atMs: number): string {
  const fromMs = Math.max(0, atMs - drawnMs);
  const { message, events, faults, messages } = simulate(plan, { messagesFromMs: fromMs }).violation!;
  return spaceTimeDiagram({ plan, title: message, fromMs, untilMs: atMs, entries: events, faults, messages });
}

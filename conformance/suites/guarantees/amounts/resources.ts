/**
 * The interface for each kind of resource, such as topics or groups, that a case creates by the hundred, and
 * helpers that send its requests concurrently.
 */
import type { Sender } from './sender.ts';

/** Numbered resources of one kind in a cluster. */
export interface Resources {
  /** Creates the resource with this number. One `task` creates one resource at a time. */
  add(number: number, task: number): Promise<unknown>;
  /** Returns those of the numbers whose resources the cluster serves as it has acknowledged them. */
  served(numbers: readonly number[]): Promise<number[]>;
}

/** Prepares what the resources of one kind need, such as their topic. */
export type OpenResources = (sender: Sender) => Promise<Resources>;

/** The number of tasks that send requests about one kind of resource at a time. */
export const usualTasks = 8;

/**
 * Lets each task repeat the step until it returns `false`. After an exception no further step begins, and
 * the first exception is thrown when all tasks have ended.
 */
export async function inTasks(count: number, step: (task: number) => Promise<boolean>): Promise<void> {
  const errors: unknown[] = [];
  const run = async (task: number): Promise<void> => {
    let goesOn = true;
    while (goesOn && errors.length === 0) goesOn = await step(task);
  };

  await Promise.all(
    Array.from({ length: count }, (_, task) => run(task).catch((error) => errors.push(error))),
  );
  if (errors.length > 0) throw errors[0];
}

/** Builds `served` for resources that need a request each. */
export const askingEach =
  (isServed: (number: number) => Promise<boolean>, tasks = usualTasks): Resources['served'] =>
  async (numbers) => {
    const open = [...numbers];
    const served: number[] = [];
    await inTasks(tasks, async () => {
      const number = open.shift();
      if (number !== undefined && (await isServed(number))) served.push(number);
      return open.length > 0;
    });
    return served;
  };

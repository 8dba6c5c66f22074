/**
 * The end of a program of `npm run test:external`.
 *
 * Shape   the last line on standard error is the verdict. Exit 0 if `session` returns it, 1 if it throws, 69
 *         if a tool is missing.
 */
import { exitCodes } from '../../cli/exit.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { newestRelease } from '../../spec/protocol/releases.ts';

export const say = (line: string): void => void process.stderr.write(`${line}\n`);

export async function conclude(session: () => Promise<string>): Promise<void> {
  try {
    say(await session());
  } catch (error) {
    say(`${error instanceof Error ? error.message : error}`);
    process.exitCode = error instanceof SubjectUnavailable ? exitCodes.unavailable : 1;
  }
}

const release = `apache-kafka@${newestRelease}`;

/**
 * Throws if a command of a tool prints something else on the reference than on Apache Kafka; `on` returns the
 * texts by command.
 */
export async function expectSameTexts(
  tool: string,
  on: (address: string) => Promise<ReadonlyMap<string, string>>,
): Promise<string> {
  const reference = await on('reference-process');
  const apache = await on(release);
  const different = [...apache].filter(([command, text]) => reference.get(command) !== text);
  if (different.length === 0) return `${apache.size} commands of ${tool} print the same`;
  const texts = different.map(
    ([command, text]) =>
      `${command}: ${release} prints:\n${text}\nthe reference prints:\n${reference.get(command)}`,
  );
  throw new Error(texts.join('\n'));
}

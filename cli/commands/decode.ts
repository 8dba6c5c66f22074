/**
 * `ktck decode` and `ktck encode`: convert any request, response, stored record or batch between bytes and
 * fields.
 */

import { Command, Option } from 'commander';
import { commandsAsTyped } from '../../conformance/driver/as-typed.ts';
import {
  bytesFromText,
  bytesToText,
  decodeLines,
  decodeToJson,
  decodeToTree,
  encodeFromJson,
  missingVersion,
  type Target,
  type TextForm,
} from '../../conformance/wire/cli-codec.ts';
import type { Json } from '../../conformance/wire/json.ts';
import { WireError } from '../../conformance/wire/wire-error.ts';
import { CommandError, exitCodes } from '../exit.ts';
import { readBytes, textLines, textOf } from '../io/text-input.ts';

interface CodecFlags {
  file?: string;
  form?: TextForm;
  stored?: boolean;
  framed?: boolean;
  json?: boolean;
  ndjson?: boolean;
}

const whatText =
  'request, batch, metadata, group-key, transaction-key, share-key, or a message such as ProduceResponse';

const decodeExamples = `
Examples:
  ktck decode request 0x0003000c000000010004…      a request names its API and version itself
  ktck decode ProduceResponse 9 00000001…          any other message needs its version
  ktck decode request --file frame.bin --framed --json
  ktck decode batch --file 00000000000000000000.log
  ktck decode --ndjson < lines.ndjson              {"message","version","hex"} in, {"header","value","hex"} out`;

const encodeExamples = `
Examples:
  ktck encode MetadataRequest 12 '{"header":{"correlationId":1,"clientId":"me"},"value":{"topics":null}}'
  ktck encode batch '[{"baseOffset":"0","records":[{"value":"aGk="}]}]'
  ktck encode batch --file batch.json --form base64

The JSON is what decode --json prints.`;

export function decodeCommand(): Command {
  return codecCommand('decode', 'show bytes as fields', 'hexadecimal or base64')
    .option('--json', 'print JSON instead of a field tree')
    .option('--ndjson', 'read lines of {"message","version","hex"} and print one line for each')
    .addHelpText('after', commandsAsTyped(decodeExamples))
    .action(async (what?: string, second?: string, third?: string, flags: CodecFlags = {}) => {
      if (flags.ndjson) return await decodeStream(flags);
      const { target, input } = argumentsOf('decode', [what, second, third], flags);
      const bytes = inputBytes(input, flags);
      answer(() =>
        flags.json ? JSON.stringify(decodeToJson(target, bytes), null, 2) : decodeToTree(target, bytes),
      );
    });
}

export function encodeCommand(): Command {
  return codecCommand('encode', 'turn JSON into bytes', 'JSON')
    .addHelpText('after', commandsAsTyped(encodeExamples))
    .action((what?: string, second?: string, third?: string, flags: CodecFlags = {}) => {
      const { target, input } = argumentsOf('encode', [what, second, third], flags);
      const text = input ?? inputText(flags);
      if (text.trim() === '')
        throw new CommandError(exitCodes.badData, 'The input is empty: JSON is expected.');
      answer(() => bytesToText(encodeFromJson(target, JSON.parse(text) as Json), flags.form ?? 'hex'));
    });
}

/** Defines the arguments and flags that `ktck decode` and `ktck encode` share. */
function codecCommand(name: string, description: string, input: string): Command {
  return new Command(name)
    .description(description)
    .argument('[what]', whatText)
    .argument('[version]', 'version of the message; may be left out where the input names it')
    .argument('[input]', `${input}; standard input when absent`)
    .option('--file <path>', 'read the input from a file (decode: raw bytes, unless --form is given)')
    .addOption(new Option('--form <form>', 'text form of the bytes').choices(['hex', 'base64']))
    .option('--stored', 'a stored record, which begins with its type and version')
    .option('--framed', 'a whole frame, which begins with its length in four bytes');
}

/**
 * Parses the type, the version and the input. The version may be left out: then the input is the second
 * argument.
 */
function argumentsOf(
  command: 'decode' | 'encode',
  [what, second, third]: readonly (string | undefined)[],
  flags: CodecFlags,
): { target: Target; input: string | undefined } {
  if (what === undefined)
    throw new CommandError(exitCodes.usage, `Specify the type of the input: ${whatText}.`);
  const isVersion = second !== undefined && /^\d{1,5}$/.test(second);
  if (third !== undefined && !isVersion)
    throw new CommandError(exitCodes.usage, `A version is a whole number such as 9, not "${second}".`);
  const target: Target = {
    what,
    ...(isVersion ? { version: Number(second) } : {}),
    ...(flags.stored ? { stored: true } : {}),
    ...(flags.framed ? { framed: true } : {}),
  };
  const input = isVersion ? third : second;
  const missing = command === 'decode' && input !== undefined ? missingVersion(target) : undefined;
  if (missing === undefined) return { target, input };
  throw new CommandError(exitCodes.usage, `${missing}.`);
}

const standardInput = 'Standard input';

/** Reads the text of `--file`, or else of standard input. */
function inputText({ file }: CodecFlags): string {
  return file === undefined
    ? textOf(readBytes(0, standardInput), standardInput)
    : textOf(readBytes(file, 'The file'), `The file ${file}`);
}

/**
 * Reads the bytes to decode. A file holds bytes as they are unless `--form` says otherwise; an argument and
 * standard input are text.
 */
function inputBytes(text: string | undefined, flags: CodecFlags): Uint8Array {
  if (text === undefined && flags.file !== undefined && flags.form === undefined) {
    const bytes = readBytes(flags.file, 'The file');
    // A file with only hexadecimal digits is text. Read as bytes, it would begin with an API key, an offset
    // or a type that does not exist.
    if (bytes.length < 8 || !/^[0-9a-f\s]+$/i.test(Buffer.from(bytes).toString('latin1'))) return bytes;
    throw new CommandError(
      exitCodes.badData,
      `The file ${flags.file} holds hexadecimal text: add --form hex.`,
    );
  }
  return orBadData(() => bytesFromText(text ?? inputText(flags), flags.form));
}

/** Prints the text that `make` returns, or reports its input as bad data. */
function answer(make: () => string): void {
  process.stdout.write(`${orBadData(make)}\n`);
}

/** Runs `make`, and turns an error of the codec or of JSON into the exit code for bad data. */
function orBadData<Result>(make: () => Result): Result {
  try {
    return make();
  } catch (error) {
    if (error instanceof WireError) throw new CommandError(exitCodes.badData, `${error.message}.`);
    if (error instanceof SyntaxError)
      throw new CommandError(exitCodes.badData, `The input is not JSON: ${error.message}.`);
    throw error;
  }
}

/** Decodes the input line by line, and prints one line for each. */
async function decodeStream({ file }: CodecFlags): Promise<void> {
  const lines =
    file === undefined ? textLines(process.stdin, standardInput) : inputText({ file }).split(/\r\n|\n|\r/);
  for await (const line of decodeLines(lines)) {
    if (!process.stdout.write(`${line}\n`))
      await new Promise((resolve) => process.stdout.once('drain', resolve));
  }
}

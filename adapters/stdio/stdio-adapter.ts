/**
 * `stdio:COMMAND`: a library in any language. The command reads one JSON line for each operation and answers
 * it with one line.
 *
 * Shape   {"id", "operation", "args"} → {"id", "ok"} or {"id", "error"} or {"id", "unsupported"}; the first
 *         operation is `hello`.
 * Errors  `SubjectUnavailable` if the command does not answer `hello`; later failures are an `AdapterError`,
 *         after which a new process starts.
 */
import {
  isLibraryOperation,
  type LibraryOperationName,
  libraryFeatures,
  libraryOperations,
} from '../../conformance/driver/library/operations.ts';
import { inSchemaOrder } from '../../conformance/driver/library/shapes.ts';
import type { LibrarySubject } from '../../conformance/driver/library/subject.ts';
import { fullAddress, publicAddress } from '../../conformance/driver/security/public-address.ts';
import type { Adapter, AdapterOptions } from '../../conformance/driver/subject/subject.ts';
import { StdioCommand } from './stdio-command.ts';

/** Starts the command and asks what it offers. */
async function open(
  address: string,
  { timeoutScale = 1, progress }: AdapterOptions,
): Promise<LibrarySubject> {
  const command = fullAddress(address)
    .replace(/^stdio:/, '')
    .trim();
  const library = new StdioCommand(command, timeoutScale);
  const facts = await library.introduce();
  const { features = [] } = facts;
  const unknown = [
    ...facts.operations.filter((name) => !isLibraryOperation(name)),
    ...features.filter((name) => !libraryFeatures.some((known) => known === name)),
  ];
  if (unknown.length > 0)
    progress(`${facts.name} offers ${unknown.join(', ')}, which this version of ktck does not know.`);
  return {
    name: facts.name,
    version: facts.version,
    address: publicAddress(address),
    source: library.source,
    operations: new Set(facts.operations.filter(isLibraryOperation)),
    features,
    call: async <Name extends LibraryOperationName>(operation: Name, args: object) =>
      (await library.call(
        operation,
        inSchemaOrder(libraryOperations[operation].args.schema, args) as object,
      )) as never,
    kill: async () => await library.kill(),
    diagnostics: () => library.takeOutput(),
    stop: async () => await library.stop(),
  };
}

export const stdioAdapter: Adapter<LibrarySubject> = { scheme: 'stdio', open };

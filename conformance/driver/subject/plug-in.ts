/**
 * The interface of an adapter that `ktck run --adapter FILE` loads. The file has one as its default export.
 *
 * Shape   `defineAdapter` for a broker, `defineLibrary` for a codec, an index or a log that is a JavaScript
 *         module.
 * Errors  an adapter may throw: the run reports it as an error of the file, not of the subject.
 */
import { unknownOperation, unknownOption } from '../../../spec/protocol/similar-name.ts';
import type { OperationTypes } from '../library/generated/operation-types.ts';
import {
  type LibraryAnswer,
  type LibraryArgs,
  type LibraryOk,
  type LibraryOperationName,
  libraryFeatures,
  libraryOperations,
} from '../library/operations.ts';
import type { LibrarySubject } from '../library/subject.ts';
import type { Adapter, Subject } from './subject.ts';

/** The version of this interface. An adapter for another version is refused. */
export const adapterVersion = 1;

/** An adapter with the version of the interface that it was written for. */
export interface PlugIn extends Adapter<Subject | LibrarySubject> {
  readonly adapterVersion: typeof adapterVersion;
}

/**
 * Makes an adapter for a broker: `open` starts it or connects to it, and returns a subject that performs the
 * operations.
 *
 * @example
 * ```ts
 * export default defineAdapter({
 *   scheme: 'mine',
 *   open: async (address, options) => new MySubject(address, options),
 * });
 * ```
 */
export const defineAdapter = (adapter: Adapter): PlugIn => ({ adapterVersion, ...adapter });

/** One function for each operation that the library offers. */
export type LibraryFunctions = {
  readonly [Name in keyof OperationTypes]?: (
    args: LibraryArgs<Name>,
  ) => LibraryOk<Name> | Promise<LibraryOk<Name>>;
};

/** The library rejects its input, for example damaged bytes: an answer, unlike other exceptions. */
export class LibraryError extends Error {
  override readonly name = 'LibraryError';
  readonly code: string;

  constructor(code: string, message: string) {
    super(message);
    this.code = code;
  }
}

/** The library does not have a part of the operation, for example a codec. */
export class LibraryUnsupported extends Error {
  override readonly name = 'LibraryUnsupported';
  readonly feature: string;

  constructor(feature: string, reason: string) {
    super(reason);
    this.feature = feature;
  }
}

/** What a library is called, and what it can do. */
export interface LibraryDefinition {
  readonly name: string;
  readonly version: string;
  readonly operations: LibraryFunctions;
  /**
   * `any-log-start` and `any-broker-id` promise that replicas accept any log start offset and broker id,
   * which ktck otherwise probes first.
   */
  readonly features?: readonly (typeof libraryFeatures)[number][];
  /**
   * Abandons the open log as a killed process does, without flushing it or marking it as clean. Cases of
   * recovery need it.
   */
  readonly kill?: () => void | Promise<void>;
}

/**
 * Makes an adapter for a library that is a JavaScript module.
 *
 * @example
 * ```ts
 * export default defineLibrary({
 *   name: 'my-codec',
 *   version: '1.2.0',
 *   operations: { 'checksum.crc32c': ({ bytes }) => ({ checksum: crc32c(Buffer.from(bytes, 'base64')) }) },
 * });
 * ```
 */
export function defineLibrary(definition: LibraryDefinition): PlugIn {
  const { name, version, operations, features = [], kill } = definition;
  const unknown =
    unknownOption('defineLibrary', definition, ['name', 'version', 'operations', 'kill', 'features']) ??
    unknownOption('features', Object.fromEntries(features.map((each) => [each, true])), libraryFeatures) ??
    unknownOperation('operations', operations, Object.keys(libraryOperations));
  if (unknown !== undefined) throw new TypeError(unknown);

  const call = async <Name extends LibraryOperationName>(
    operation: Name,
    args: LibraryArgs<Name>,
  ): Promise<LibraryAnswer<Name>> => {
    try {
      return { ok: await operations[operation]!(args) };
    } catch (error) {
      if (error instanceof LibraryUnsupported)
        return { unsupported: { feature: error.feature, reason: error.message } };
      if (!(error instanceof LibraryError)) throw error;
      return { error: { code: error.code, message: error.message } };
    }
  };

  return {
    adapterVersion,
    scheme: name,
    open: async (address) => ({
      name,
      version,
      address,
      source: name,
      operations: new Set(Object.keys(operations) as LibraryOperationName[]),
      features,
      call,
      ...(kill && { kill: async () => await kill() }),
      diagnostics: () => '',
      stop: async () => undefined,
    }),
  };
}

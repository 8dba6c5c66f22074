/**
 * A subject need not be a whole broker: it can be a library with one mechanism, such as a codec or a log.
 * These are the interfaces through which its adapter offers it, and through which cases call it.
 *
 * Errors  `AdapterError` for a broken adapter: one that ends, does not answer or breaks the contract. It
 *         never counts against the library.
 */
import type { LibraryAnswer, LibraryArgs, LibraryOk, LibraryOperationName } from './operations.ts';

/** An opened library: the operations that it offers, and the function that performs them. */
export interface LibrarySubject {
  readonly name: string;
  readonly version: string;
  readonly address: string;
  /** What a message about the adapter calls it: its command or file. */
  readonly source: string;
  readonly operations: ReadonlySet<LibraryOperationName>;
  /** The features that its adapter has named. */
  readonly features?: readonly string[];
  /** Performs one operation, and returns the library's answer. */
  call<Name extends LibraryOperationName>(
    operation: Name,
    args: LibraryArgs<Name>,
  ): Promise<LibraryAnswer<Name>>;
  /**
   * Ends the process with SIGKILL; the next call starts a new one. A library in the process of ktck may
   * imitate that.
   */
  readonly kill?: () => Promise<void>;
  /** The standard error output since the last call. */
  diagnostics(): string;
  stop(): Promise<void>;
}

/** A library as cases and models use it. */
export interface LibraryCalls {
  /**
   * Performs the operation. The example, or else the case, ends if the library answers `error`, or does not
   * support this part of the operation.
   */
  call<Name extends LibraryOperationName>(operation: Name, args: LibraryArgs<Name>): Promise<LibraryOk<Name>>;
  /** Performs the operation and returns the code of the expected error, or `undefined` if it succeeds. */
  errorOf<Name extends LibraryOperationName>(
    operation: Name,
    args: LibraryArgs<Name>,
  ): Promise<string | undefined>;
  /** An empty directory for this attempt of the test, or for this run of a scenario. */
  readonly directory: string;
  /** Ends the process of the library by SIGKILL. */
  kill(): Promise<void>;
  /** Says what the case has done to the files of the log. A later failure shows it among its steps. */
  noteDamage(text: string): void;
}

/** The adapter, not the library, is broken. The message is a sentence that names its file or command. */
export class AdapterError extends Error {
  override readonly name = 'AdapterError';
}

/** The process of the adapter has ended, and with it the library that runs in it. */
export class AdapterEnded extends AdapterError {}

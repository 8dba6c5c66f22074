/**
 * Performs operations through the command of a `stdio:` or `client:` address. It starts the command, sends
 * `hello` as the first operation, and starts a new process after a failure.
 *
 * Errors  `AdapterError` if it ends, is silent or writes something else.
 */

import { Ajv2020 } from 'ajv/dist/2020.js';
import { shown } from '../../conformance/driver/library/check-answer.ts';
import { hello, libraryProtocol } from '../../conformance/driver/library/operations.ts';
import type { Shape, ValueOf } from '../../conformance/driver/library/shapes.ts';
import { AdapterError } from '../../conformance/driver/library/subject.ts';
import { keepInheritedPasswords } from '../../conformance/driver/security/passwords.ts';
import { withoutSecrets } from '../../conformance/driver/security/secrets.ts';
import { shownCommand } from '../../conformance/driver/security/shown-commands.ts';
import type { clientHello } from '../../conformance/driver/subject/client-adapter.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { allowedValues } from '../../spec/protocol/similar-name.ts';
import { LineExchange, type Request } from './line-exchange.ts';

/** A first start may compile the program. */
const startTimeoutMs = 60_000;
const answerTimeoutMs = 10_000;

const ajv = new Ajv2020({ strict: true, strictRequired: false });

type Hello = ValueOf<typeof hello.ok> & Pick<ValueOf<typeof clientHello>, 'settings'>;

/** The command behind the address; a new process replaces one that was killed or broke the contract. */
export class StdioCommand {
  /** How messages name the command. */
  readonly source: string;
  readonly #command: string;
  readonly #timeoutScale: number;
  readonly #hello: Shape<Hello>;
  #exchange: LineExchange | undefined;
  #lastId = 0;
  #output = '';

  constructor(command: string, timeoutScale: number, helloShape: Shape<Hello> = hello.ok) {
    this.#hello = helloShape;
    keepInheritedPasswords();
    this.source = `\`${shownCommand(command)}\``;
    this.#command = command;
    this.#timeoutScale = timeoutScale;
  }

  async start(): Promise<Hello> {
    const request = this.#request('hello', { protocol: libraryProtocol });
    this.#exchange = new LineExchange(this.source, this.#command, request);
    const answer = await this.#answer(request, startTimeoutMs);
    const validate = ajv.compile<Hello>(this.#hello.schema);
    const facts = (answer as { ok?: unknown }).ok;
    if (validate(facts)) return facts;
    await this.kill();
    const { instancePath, message, params } = validate.errors![0]!;
    throw new AdapterError(
      `${this.source} answered hello with ${shown(answer)}: "ok"${instancePath.replaceAll('/', '.')} ${message}${allowedValues(params)}`,
    );
  }

  /**
   * Starts the command for the first time, and returns its answer to `hello`. Without that answer the subject
   * is unavailable.
   */
  async introduce(): Promise<Hello> {
    return await this.start().catch((error: unknown) => {
      throw error instanceof AdapterError ? new SubjectUnavailable(`${error.message}.`) : error;
    });
  }

  async call(operation: string, args: object): Promise<unknown> {
    if (!this.#exchange) await this.start();
    const request = this.#request(operation, args);
    this.#exchange!.send(request);
    return await this.#answer(request, answerTimeoutMs);
  }

  async kill(): Promise<void> {
    await this.#end('kill');
  }

  async stop(): Promise<void> {
    await this.#end('clean');
  }

  takeOutput(): string {
    const output = this.#output + (this.#exchange?.takeOutput() ?? '');
    this.#output = '';
    return withoutSecrets(output);
  }

  #request(operation: string, args: object): Request {
    this.#lastId += 1;
    return { id: this.#lastId, operation, args };
  }

  async #answer(request: Request, timeoutMs: number): Promise<unknown> {
    try {
      return await this.#exchange!.answer(request, timeoutMs * this.#timeoutScale);
    } catch (error) {
      await this.kill();
      throw error;
    }
  }

  async #end(how: 'clean' | 'kill'): Promise<void> {
    const exchange = this.#exchange;
    this.#exchange = undefined;
    await exchange?.stop(how);
    this.#output += exchange?.takeOutput() ?? '';
  }
}

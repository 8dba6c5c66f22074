/** The form of the functions that refuse a whole request. */
import type { Draft, Messages } from '../../../core/protocol/codec.ts';

export interface RequestError {
  readonly errorCode: number;
  readonly errorMessage: null;
}

type Message<Name extends string> = Messages[Extract<Name, keyof Messages>];

/** For each API: its response with one error code in every error field. */
export type Refusals<Names extends string> = {
  readonly [Name in Names]: (
    body: Message<`${Name}Request`>,
    error: RequestError,
    version: number,
  ) => Draft<Message<`${Name}Response`>>;
};

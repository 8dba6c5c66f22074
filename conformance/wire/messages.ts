/**
 * Typed requests and responses. The types are generated from spec/protocol, and each of them is also a
 * `Tree`.
 *
 * Shape   `ResponseOf<'Fetch'>` is a decoded response; `RequestOf<'Fetch'>` is a request whose omitted fields
 *         take their defaults.
 */
import type { Requests, Responses } from '../../spec/protocol/generated/message-types.ts';

/** The name of a Kafka API, such as `Fetch`. */
export type Api = keyof Requests;

/** A message or a part of one, in which any field may be omitted. */
export type Draft<Part> = Part extends Uint8Array
  ? Part
  : Part extends readonly (infer Element)[]
    ? readonly Draft<Element>[]
    : Part extends object
      ? { readonly [Field in keyof Part]?: Draft<Part[Field]> }
      : Part;

/** The body of a request to an API. Omitted fields get their defaults. */
export type RequestOf<Name extends Api> = Draft<Requests[Name]>;
/** The decoded body of a response of an API. */
export type ResponseOf<Name extends Api> = Responses[Name];

/** The arguments of `call`. */
export type Request<Name extends Api> = readonly [api: Name, version: number, body: RequestOf<Name>];

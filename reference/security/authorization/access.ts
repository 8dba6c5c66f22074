/**
 * What the client of one request may do.
 *
 *     if (!accessOf(request).allows('Write', 'Topic', name)) …
 *
 * Shape   `network/requests/guard.ts` adds it to each request of a node that has an authorizer.
 */
import type { Principal } from '../../core/base/principal.ts';
import type { Operation, ResourceType } from './operations.ts';

export interface Access {
  allows(operation: Operation, type: ResourceType, name: string): boolean;
  /** On at least one resource of the type, which need not exist. */
  allowsAny(operation: Operation, type: ResourceType): boolean;
}

/** The sender of a request. */
export interface Requester {
  readonly principal: Principal;
  readonly clientAddress?: string;
  readonly access?: Access;
}

/** On a node without an authorizer, and for super users. */
export const UNRESTRICTED: Access = { allows: () => true, allowsAny: () => true };

export const accessOf = (request: Requester): Access => request.access ?? UNRESTRICTED;

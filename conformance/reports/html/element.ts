/**
 * Creates an element of the HTML report. It narrows preact's `h` to tag names, plain attributes and one
 * result type.
 */
import { type ComponentChildren, h as create, type VNode } from 'preact';

export type Attributes = Readonly<Record<string, unknown>>;

/** Makes an element. */
export const h = (tag: string, attributes: Attributes, children?: ComponentChildren): VNode =>
  create(tag, attributes as Record<string, string>, children) as VNode;

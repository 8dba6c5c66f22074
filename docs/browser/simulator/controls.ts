/** Small parts that the views of a scenario share. */
import type { VNode } from 'preact';
import { type Attributes, h } from '../../../conformance/reports/html/element.ts';

/**
 * A button that does not apply now stays in the order of the keyboard, so that it does not lose the focus.
 */
export const button = (label: string, press: () => void, more: Attributes = {}, isOff = false): VNode =>
  h(
    'button',
    { type: 'button', 'aria-disabled': String(isOff), onClick: isOff ? undefined : press, ...more },
    label,
  );

export const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;

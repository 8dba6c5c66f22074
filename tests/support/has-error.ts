/** Whether a decoded response has an error code other than 0 anywhere. */
export const hasError = (value: unknown): boolean =>
  typeof value === 'object' &&
  value !== null &&
  !(value instanceof Uint8Array) &&
  Object.entries(value).some(([name, inner]) => (/[eE]rrorCode$/.test(name) ? inner !== 0 : hasError(inner)));

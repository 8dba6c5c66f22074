/** Text of a subject, prepared for formats that cannot carry every JavaScript string. */

/** Replaces unpaired surrogates, which UTF-8 cannot encode. */
export const wellFormed = (text: string): string => text.replace(/\p{Surrogate}/gu, '\ufffd');

/** Makes the text one well-formed line without control characters. */
export const oneLine = (text: string): string => wellFormed(text).replace(/[\p{Cc}\u2028\u2029]+/gu, ' ');

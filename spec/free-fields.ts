/**
 * Fields of responses whose value no requirement prescribes. A client must not depend on them; a broker still has to encode them.
 *
 * Shape   a field is named by its API and its path, `Fetch.responses.topicId`; `*` stands for any text. A requirement that names the
 *         field for some situation comes first.
 */

export interface FreeFields {
  readonly fields: readonly string[];
  readonly why: string;
}

export const freeFields: readonly FreeFields[] = [
  {
    fields: ['*.throttleTimeMs'],
    why: 'A broker may ask a client to wait after any request. Only a quota prescribes when it has to.',
  },
  {
    fields: ['*.errorMessage', '*.batchIndexErrorMessage'],
    why: 'The text is for people and differs between releases. Clients decide by the error code.',
  },
];

export const isNamedBy = (pattern: string, field: string): boolean =>
  new RegExp(`^${pattern.replaceAll('.', '\\.').replaceAll('*', '.*')}$`).test(field);

export const whyFree = (field: string): string | undefined =>
  freeFields.find(({ fields }) => fields.some((pattern) => isNamedBy(pattern, field)))?.why;

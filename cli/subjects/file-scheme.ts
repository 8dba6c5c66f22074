/** The beginning of the address of a subject that its file starts. */
export const fileScheme = 'file:';

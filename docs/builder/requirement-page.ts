/**
 * The page of a requirement, as the site shows it: its code links also to the documentation of the
 * declaration, its verdicts to the matrix.
 *
 * Shape   Markdown in, Markdown out; any other page passes unchanged.
 */

const stateTexts: Readonly<Record<string, string>> = {
  'covered-pass': 'met',
  'covered-fail': 'violated',
  'covered-warn': 'SHOULD violated',
  'known-fault': 'known bug',
  untestable: 'skipped',
  excluded: 'does not apply',
  'not-selected': 'not run',
};

/** The state of a requirement in the words of the matrix. */
export const stateText = (state: string): string => stateTexts[state] ?? state;

/** The page for the site; `path` is its path in the clone. */
export function requirementPageForSite(path: string, text: string): string {
  if (!path.startsWith('docs/generated/requirements/')) return text;
  return text
    .replace(
      /^- \[([^\]]+:\d+)\]\((?:\.\.\/)+(reference\/[^)#]+)#L(\d+)\)/gm,
      (_, name: string, file: string, line: string) =>
        `- [${name}](source:${file}#L${line}) [documentation](symbol:${file}#L${line})`,
    )
    .replace(
      /^- (.+): \*\*([a-z-]+)\*\*$/gm,
      (_, subject: string, state: string) => `- [${subject}](../matrix.md): **${stateText(state)}**`,
    );
}

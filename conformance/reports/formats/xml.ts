/** Escapes text for XML documents: JUnit reports, and the SVG diagrams of simulations. */

const references: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
};

/**
 * Escapes text for an element or an attribute. XML 1.0 has no form for most control characters: they become
 * U+FFFD. The libraries for XML leave those, and the line ends in attributes, to their callers.
 */
export function escapeXml(text: string): string {
  return text
    .replace(/[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd')
    .replace(/[&<>"]/g, (character) => references[character]!)
    .replace(/[\t\r]/g, (character) => `&#${character.charCodeAt(0)};`)
    .replace(/\n/g, '&#10;');
}

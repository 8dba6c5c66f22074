/**
 * Reads `sasl.jaas.config`: `LoginModule required name="value" …;`.
 *
 * Errors  `undefined` for a text of another form.
 * Source  kafka@1eb7644:clients/src/main/java/org/apache/kafka/common/security/JaasConfig.java
 */

export interface JaasEntry {
  readonly module: string;
  readonly options: ReadonlyMap<string, string>;
}

const controlSigns: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t' };

export function parseJaas(text: string): JaasEntry | undefined {
  const [head, module] = /^([\w.$]+)\s+(?:required|requisite|sufficient|optional)\b/i.exec(text) ?? [];
  if (head === undefined) return undefined;
  const option = /\s*([\w.$-]+)\s*=\s*(?:"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'|([^\s;"']+))/y;
  const options = new Map<string, string>();
  let end = head.length;
  for (option.lastIndex = end; ; end = option.lastIndex) {
    const [, name, inQuotes, inApostrophes, bare] = option.exec(text) ?? [];
    if (name === undefined) break;
    options.set(
      name,
      bare ?? (inQuotes ?? inApostrophes!).replace(/\\(.)/g, (_, sign: string) => controlSigns[sign] ?? sign),
    );
  }
  return /^\s*;\s*$/.test(text.slice(end)) ? { module: module!, options } : undefined;
}

/**
 * Goal    each citation of Kafka's code in a requirement names a file of that release, which declares the
 *         cited symbol.
 * Method  it reads the source jars. It cannot tell whether the code does what the requirement says.
 */
import { exitCodes } from '../../cli/exit.ts';
import { SubjectUnavailable } from '../../conformance/driver/subject/subject.ts';
import { requirements } from '../../spec/requirements/index.ts';
import { citedCode, declares, parseCitation } from '../../tools/citations/citation.ts';
import { citedText } from '../../tools/citations/source-jars.ts';

/** Says why a citation does not resolve, if it does not. */
function faultOf(source: string): string | undefined {
  const citation = parseCitation(source);
  if (!citation) return 'it names no source file of a specified release';
  const text = citedText(citation);
  if (text === undefined) return 'the release has no such file';
  const missing = citation.names.find((name) => !declares(text, name));
  return missing && `the file does not declare ${missing}`;
}

try {
  const cited = citedCode(requirements);
  const faults = new Map(
    [...new Set(cited.map(({ source }) => source))].map((each) => [each, faultOf(each)]),
  );
  const unresolved = cited.filter(({ source }) => faults.get(source));
  for (const { id, source } of unresolved) console.log(`${id} cites ${source}, but ${faults.get(source)}.`);
  console.error(`${cited.length - unresolved.length} of ${cited.length} citations resolve`);
  process.exitCode = unresolved.length > 0 ? 1 : 0;
} catch (error) {
  if (!(error instanceof SubjectUnavailable)) throw error;
  console.error(error.message);
  process.exitCode = exitCodes.unavailable;
}

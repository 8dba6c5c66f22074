/**
 * Installs and compiles the programs of the folder `programs` once, and returns their commands.
 *
 * Errors  a missing tool is `SubjectUnavailable`.
 */
import { copyFileSync, globSync } from 'node:fs';
import { basename, delimiter, join } from 'node:path';
import { type Command, commandOf } from '../../cli/real-clients/libraries.ts';
import { cached, runTool } from '../../cli/real-clients/tool-cache.ts';

const programs = join(import.meta.dirname, 'programs');
const jdk = (tool: string): string =>
  process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin', tool) : tool;

/** It uses the libraries that are installed for the applications of `cli/real-clients`. */
export const inPython = (client: string): Command => [
  commandOf('librdkafka')[0]!,
  join(programs, 'calls.py'),
  client,
];

export const inJavaScript = (client: string): Command => [
  process.execPath,
  join(programs, 'calls.mjs'),
  client,
];

export function inGo(client: string): Command {
  const module = ['go.mod', 'go.sum'].map((file) =>
    join(programs, '../../../cli/real-clients/programs', file),
  );
  const sources = [...module, join(programs, 'calls.go')];
  const folder = cached('go-calls', sources, (target) => {
    for (const source of sources) copyFileSync(source, join(target, basename(source)));
    runTool('go', ['build', '-buildvcs=false', '-o', 'calls', '.'], target, { GOWORK: 'off' });
  });
  return [join(folder, 'calls'), client];
}

export function inJava(project: 'kafka' | 'flink', mainClass: string): Command {
  const pom = join(programs, project, 'pom.xml');
  const jars = cached(`${project}-jars`, [pom], (target) => {
    const copy = ['dependency:copy-dependencies', '-DincludeScope=runtime', `-DoutputDirectory=${target}`];
    runTool('mvn', ['-q', '-B', '-f', pom, ...copy], target);
  });
  const sources = globSync(join(programs, project, '*.java')).sort();
  const classes = cached(`${project}-programs`, [pom, ...sources], (target) =>
    runTool(jdk('javac'), ['-proc:none', '-cp', join(jars, '*'), '-d', target, ...sources], target),
  );
  return [
    ...[jdk('java'), '-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'],
    ...['--add-opens=java.base/java.util=ALL-UNNAMED', '-Dorg.slf4j.simpleLogger.defaultLogLevel=error'],
    ...['-cp', [classes, join(jars, '*')].join(delimiter), mainClass],
  ];
}

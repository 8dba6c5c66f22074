/** Configures log4j for the JVMs of Apache Kafka, so that each logs to one file or to standard output. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';

export type LogLevel = 'WARN' | 'INFO';

/** The flags of a JVM that logs to a file of this name in its home. */
export const loggingFlags = (
  home: string,
  release: string,
  name: string,
  level: LogLevel = 'WARN',
): string[] => flagsFor(home, release, name, level, join(home, `${name}.log`));

export const consoleLoggingFlags = (home: string, release: string): string[] =>
  flagsFor(home, release, 'console', 'WARN');

function flagsFor(home: string, release: string, name: string, level: LogLevel, log?: string): string[] {
  const [file, flag, lines] = Number(release.split('.')[0]) >= 4 ? log4j2(level, log) : log4j1(level, log);
  const properties = join(home, `${name}-${file}`);
  writeFileSync(properties, `${lines.join('\n')}\n`);
  return [`${flag}=file:${properties}`, '-Dlog4j2.disableJmx=true'];
}

const log4j2 = (level: LogLevel, log?: string): [string, string, string[]] => [
  'log4j2.properties',
  '-Dlog4j2.configurationFile',
  [
    'status=off',
    ...(log ? ['appender.f.type=File', `appender.f.fileName=${log}`] : ['appender.f.type=Console']),
    'appender.f.name=f',
    'appender.f.layout.type=PatternLayout',
    'appender.f.layout.pattern=[%d] %p %m (%c)%n',
    `rootLogger.level=${level}`,
    'rootLogger.appenderRef.f.ref=f',
  ],
];

const log4j1 = (level: LogLevel, log?: string): [string, string, string[]] => [
  'log4j.properties',
  '-Dlog4j.configuration',
  [
    `log4j.rootLogger=${level}, f`,
    `log4j.appender.f=org.apache.log4j.${log ? 'File' : 'Console'}Appender`,
    ...(log ? [`log4j.appender.f.File=${log}`] : []),
    'log4j.appender.f.layout=org.apache.log4j.PatternLayout',
    'log4j.appender.f.layout.ConversionPattern=[%d] %p %m (%c)%n',
  ],
];

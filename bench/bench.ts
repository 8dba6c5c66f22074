/**
 * `npm run bench -- NAME`: runs `bench/NAME.bench.ts` with the remaining arguments. The default is `broker`.
 */
import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { didYouMean } from '../spec/protocol/similar-name.ts';
import { refuse } from '../tools/flags.ts';

const names = globSync('*.bench.ts', { cwd: import.meta.dirname })
  .map((file) => basename(file, '.bench.ts'))
  .sort();
const help = `npm run bench -- NAME [FLAGS]
NAME is one of ${names.join(', ')}.
The default is broker. npm run bench -- NAME --help lists the flags.
`;

const first = process.argv[2];
if (first === '--help') process.stdout.write(`${help}\n`);
const name = first === undefined || first.startsWith('-') ? 'broker' : process.argv.splice(2, 1)[0]!;
if (!names.includes(name)) refuse(help, `There is no benchmark ${name}${didYouMean(name, names)}.`);
await import(`./${name}.bench.ts`);

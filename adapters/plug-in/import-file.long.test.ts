import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfTest } from '../../tests/support/temporary-folder.ts';

/** What the adapter prints, and then its default export or its error. */
function loaded(source, type = 'module') {
  const cwd = folderOfTest('ktck-import-');
  const paths = { '@/*': ['./*'], '@lib': ['./lib.ts'] };
  writeFileSync(join(cwd, 'package.json'), JSON.stringify({ type }));
  writeFileSync(join(cwd, 'tsconfig.json'), JSON.stringify({ compilerOptions: { paths } }));
  writeFileSync(join(cwd, 'lib.ts'), 'export const value = 7; export type Value = number;');
  writeFileSync(join(cwd, 'adapter.ts'), `console.log('ran'); ${source}`);
  const script = `import('${new URL('import-file.ts', import.meta.url)}')
    .then(({ defaultExportOf }) => defaultExportOf('adapter.ts', String)).then(String, String).then(console.log)`;
  return spawnSync(process.execPath, ['-e', script], { cwd, encoding: 'utf8' }).stdout;
}

test.each(["JSON.parse('{')", "throw new SyntaxError('own')"])('an adapter with %s runs once', (source) =>
  expect(loaded(source)).toMatch(/^ran\nadapter.ts does not load/),
);

test.each([
  ["{ value } from '@/lib'", 'module'],
  ["{ value } from '@lib'", 'module'],
  ["{ value, Value } from './lib.ts'", 'module'],
  ["{ value } from '@/lib'", 'commonjs'],
])('an adapter can import %s in a project of the type %s', (imported, type) =>
  expect(loaded(`import ${imported}; export default value;`, type)).toBe('ran\n7\n'),
);

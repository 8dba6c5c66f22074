/*
 * Takes the place of `npm install` in the tests of the launcher. As npm does, it accepts any folder with a
 * package.json, ignores SIGINT while it unpacks, and writes its record last.
 * It stops halfway while the file `hold` exists, and cannot download the package that `offline` names.
 */
const { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');

async function install() {
  const { packages } = JSON.parse(readFileSync('package-lock.json', 'utf8'));
  const offline = existsSync('offline') && `node_modules/${readFileSync('offline', 'utf8')}`;
  for (const [path, { dev, optional }] of Object.entries(packages))
    if ((dev && process.argv.includes('--omit=dev')) || (optional && path === offline)) delete packages[path];

  const added = Object.keys(packages).filter((path) => !existsSync(`${path}/package.json`));
  for (const path of added) {
    mkdirSync(path, { recursive: true });
    writeFileSync(`${path}/package.json`, '{}');
  }
  appendFileSync('npm-pids', `${process.pid}\n`);
  while (existsSync('hold')) await sleep(20);
  if (added.includes(offline)) throw new Error('ECONNRESET');

  for (const path of added) writeFileSync(`${path}/index.js`, '');
  writeFileSync('node_modules/.package-lock.json', JSON.stringify({ packages }));
  process.stdout.write(`added ${added.length} packages\n`);
}

process.on('SIGINT', () => undefined);
void install();

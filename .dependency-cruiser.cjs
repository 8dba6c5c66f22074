/**
 * Import rules of the project. `reference/` is read from top to bottom: a folder imports itself and the
 * folders above it in this list. `npm run check` enforces them.
 */
const groups = {
  core: ['base', 'ports', 'protocol', 'records', 'fencing', 'config', 'purgatory'],
  storage: [
    'index',
    'idempotence',
    'markers',
    'legacy',
    'validation',
    'log',
    'directories',
    'compaction',
    'tiered',
  ],
  security: ['authentication', 'authorization', 'quotas'],
  network: ['requests', 'channels'],
  zookeeper: ['api', 'tree', 'wire', 'server', 'client', 'znodes'],
  cluster: [
    'metadata',
    'quorum',
    'election',
    'controller',
    'membership',
    'state-machines',
    'control-requests',
    'zk-controller',
    'migration',
  ],
  partitions: [
    'isr',
    'replication',
    'remote-metadata',
    'tiered',
    'produce',

    'fetch',
    'fetch-sessions',
    'offsets',
    'followers',
    'apis',
    'leader-and-isr',
  ],
  coordinators: ['log', 'committed-offsets', 'consumer-groups', 'groups', 'transactions', 'apis'],
  node: ['apis', 'broker', 'kraft', 'zookeeper'],
};
const folders = [
  ...Object.entries(groups).flatMap(([group, names]) => names.map((name) => `${group}/${name}`)),
  'hosts',
  'testing',
  'simulation',
];

const test = '\\.test\\.ts$';
const layers = folders.map((folder, position) => ({
  name: `layer-${folder}`,
  comment: `reference/${folder} imports only itself and the folders above it.`,
  severity: 'error',
  from: { path: `^reference/${folder}/`, pathNot: test },
  to: { path: '^reference/', pathNot: `^reference/(${folders.slice(0, position + 1).join('|')})/` },
}));

/**
 * `conformance/` has an order of the same kind: the groups, each with its parts. `.` stands for all of a
 * group that has no place of its own in the list.
 */
const runnerGroups = {
  wire: ['.'],
  driver: ['.'],
  'case.ts': ['.'],
  inspect: ['.'],
  testkit: ['.', 'emulated-clients'],
  faults: ['.'],
  suites: ['.'],
  properties: ['.', 'compare'],
  judging: [
    'history',
    'acknowledged',
    'timeline',
    'claims.ts',
    'problem.ts',
    'result.ts',
    'baseline.ts',
    'report.ts',
    'attempts.ts',
    'diagnosis',
    'verdict',
  ],
  'other-subjects': ['library-cases', 'client-cases'],
  mutants: ['source', 'messages'],
  runner: ['.', 'execution', 'scheduling', 'other-subjects', 'testing', 'node-traffic'],
  reports: ['.', 'traceability'],
  soak: ['.'],
};

/** Returns the pattern for the files of a part, relative to `conformance/`. */
function patternOf(group, part, parts) {
  if (part !== '.') return `${group}/${part}(/|$)`;
  const others = parts.filter((other) => other !== '.');
  return others.length === 0 ? `${group}(/|$)` : `${group}/(?!(${others.join('|')})/)`;
}

const runnerParts = Object.entries(runnerGroups).flatMap(([group, parts]) =>
  parts.map((part) => patternOf(group, part, parts)),
);
const runnerLayers = runnerParts.map((part, position) => ({
  name: `layer-conformance/${part.replace(/\/?\(.*/, '')}`,
  comment: 'A part of conformance/ imports only itself and the parts above it.',
  severity: 'error',
  from: { path: `^conformance/${part}`, pathNot: test },
  to: { path: '^conformance/', pathNot: `^conformance/(${runnerParts.slice(0, position + 1).join('|')})` },
}));

module.exports = {
  forbidden: [
    ...layers,
    ...runnerLayers,
    {
      name: 'unknown-conformance-folder',
      comment: 'A folder of conformance/ that is missing in the list above.',
      severity: 'error',
      from: {},
      to: { path: '^conformance/', pathNot: `^conformance/(${runnerParts.join('|')})` },
    },
    {
      name: 'one-assessment-of-a-run',
      comment:
        'The states of requirements and features, the next stage and the exit code come from verdict/assessment.ts.',
      severity: 'error',
      from: { pathNot: `^conformance/judging/verdict/(run/|assessment\\.ts$|.*${test})` },
      to: { path: '^conformance/judging/verdict/run/' },
    },
    {
      name: 'formats-decide-nothing',
      comment: 'Commands and formats ask verdict/assessment.ts, and derive no states from cases.',
      severity: 'error',
      from: {
        path: '^(cli|conformance/reports)/',
        pathNot: `${test}|^conformance/reports/(durability\\.ts$|traceability/)`,
      },
      to: { path: '^conformance/judging/verdict/(case-outcomes|deciding-cases)\\.' },
    },
    {
      name: 'no-suite-imports-another',
      comment: 'Code that two suites need belongs to conformance/testkit.',
      severity: 'error',
      from: { path: '^conformance/suites/([^/]+)/' },
      to: { path: '^conformance/suites/', pathNot: '^conformance/suites/$1/' },
    },
    {
      name: 'suites-are-private',
      comment: 'Code that is needed outside its suite belongs to conformance/testkit.',
      severity: 'error',
      from: { pathNot: '^conformance/suites/' },
      to: { path: '^conformance/suites/', pathNot: '\\.case\\.ts$' },
    },
    {
      name: 'unknown-folder',
      comment: 'A folder of reference/ that is missing in the list above.',
      severity: 'error',
      from: {},
      to: { path: '^reference/', pathNot: `^reference/(${folders.join('|')})/` },
    },
    { name: 'no-cycle', severity: 'error', from: {}, to: { circular: true } },
    {
      name: 'spec-imports-nothing',
      severity: 'error',
      from: { path: '^spec/', pathNot: `${test}|^spec/.*/generate[^/]*\\.ts$` },
      to: { path: '^(reference|conformance|adapters|cli|tools|bench|docs|tests)/' },
    },
    {
      name: 'reference-reads-only-protocol-data',
      severity: 'error',
      from: { path: '^reference/', pathNot: test },
      to: { path: '^(spec/(?!protocol/)|conformance/|adapters/|cli/|tools/|bench/|docs/|tests/)' },
    },
    {
      name: 'runner-shares-no-code-with-the-reference',
      severity: 'error',
      from: { path: '^conformance/' },
      to: { path: '^(reference|adapters|cli|tools|bench|docs|tests)/' },
    },
    {
      name: 'models-import-nothing',
      comment:
        'A model states rules by itself, so that it can be compared with the reference and with other products.',
      severity: 'error',
      from: { path: '^spec/model-checker/', pathNot: test },
      to: { pathNot: '^spec/model-checker/' },
    },
    {
      name: 'adapters-see-the-driver-and-what-they-adapt',
      severity: 'error',
      from: { path: '^adapters/', pathNot: `${test}|^adapters/reference-library/` },
      to: {
        path: '^(conformance|reference|cli|tools|bench|docs|tests)/',
        pathNot:
          '^(conformance/(driver|wire|mutants|client/example)/|reference/(hosts|core/(base|ports|config)|node/broker)/)',
      },
    },
    {
      name: 'the-reference-library-answers-with-its-own-code',
      comment: 'It knows the operations, but neither the cases nor the codec of the runner.',
      severity: 'error',
      from: { path: '^adapters/reference-library/', pathNot: test },
      to: { pathNot: '^(adapters/reference-library|conformance/driver|reference)/' },
    },
    {
      name: 'cli-holds-only-ktck',
      severity: 'error',
      from: { path: '^cli/', pathNot: test },
      to: { path: '^(tools|bench|docs|tests)/' },
    },
    {
      name: 'only-hosts-touch-node',
      comment: 'The core does no I/O: `node:` modules belong to hosts.',
      severity: 'error',
      from: {
        path: '^reference/',
        pathNot: `^reference/(hosts|testing)/|${test}|^reference/.*/generate[^/]*\\.ts$`,
      },
      to: { dependencyTypes: ['core', 'npm', 'npm-dev', 'npm-optional'] },
    },
    {
      name: 'sim-host-is-pure',
      comment:
        'The simulator touches node only for compression, digests and regular expressions, which it takes from hosts/node.',
      severity: 'error',
      from: { path: '^reference/hosts/sim/', pathNot: test },
      to: { dependencyTypes: ['core', 'npm', 'npm-dev', 'npm-optional'] },
    },
  ],
  options: {
    tsPreCompilationDeps: true,
    tsConfig: { fileName: 'tsconfig.json' },
    doNotFollow: { path: 'node_modules' },
    exclude: { path: '(^|/)(node_modules|dist|docs/site)/' },
    enhancedResolveOptions: {
      extensions: ['.ts', '.js', '.json'],
      conditionNames: ['import', 'node', 'types'],
    },
  },
};

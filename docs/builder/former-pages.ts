/** Addresses of the site whose content is now a section of another page. Each gets a page that leads there. */
const movedTo: Readonly<Record<string, string>> = {
  'bench-embedded': 'start-of-the-embedded-broker',
  'bench-groups': 'consumer-groups',
  'bench-metadata': 'failover-of-the-active-controller',
  'bench-replication': 'replication',
  'bench-simulation': 'simulator',
  'bench-storage': 'storage',
  'bench-zookeeper': 'elections-in-zookeeper-mode',
};

/** HTML by address. */
export const formerPages = (): Map<string, string> =>
  new Map(
    Object.entries(movedTo).map(([slug, anchor]) => [
      `${slug}.html`,
      `<!doctype html><html lang="en"><meta charset="utf-8"><title>Benchmarks</title>
<meta http-equiv="refresh" content="0; url=bench.html#${anchor}">
<p>This is now a section of the <a href="bench.html#${anchor}">benchmarks</a>.</p></html>\n`,
    ]),
  );

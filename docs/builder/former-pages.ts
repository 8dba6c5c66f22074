/** Former addresses of the site. Each gets a page that redirects to the page that now covers its topic. */
const movedTo: Readonly<Record<string, string>> = {
  'bench-embedded': 'bench.html#start-of-the-embedded-broker',
  'bench-groups': 'bench.html#consumer-groups',
  'bench-metadata': 'bench.html#failover-of-the-active-controller',
  'bench-replication': 'bench.html#replication',
  'bench-simulation': 'bench.html#simulator',
  'bench-storage': 'bench.html#storage',
  'bench-zookeeper': 'bench.html#elections-in-zookeeper-mode',
  'crash-points': 'architecture.html#tools-for-data-directories',
  'group-clients': 'clients.html',
  'kill-matrix': 'guides/write-a-mutant.html',
};

/** HTML by address. */
export const formerPages = (): Map<string, string> =>
  new Map(
    Object.entries(movedTo).map(([slug, target]) => [
      `${slug}.html`,
      `<!doctype html><html lang="en"><meta charset="utf-8"><title>Moved</title>
<meta http-equiv="refresh" content="0; url=${target}">
<p>This topic is now on <a href="${target}">another page</a>.</p></html>\n`,
    ]),
  );

/**
 * Runs a subject file without a start script, and the one with services of cluster-setups.md:
 * with etcd, the AWS CLI and `rclone serve s3` from conda-forge.
 *
 * Shape   `my-broker` is the reference. It finds its peers in etcd, and has its remote tier in the bucket.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { isListening } from '../../adapters/tcp/discover.ts';
import { parseTcpAddress } from '../../adapters/tcp/tcp-address.ts';
import { temporaryDirectory } from '../../reference/hosts/node/launch/temporary-directory.ts';
import { expectVerdict, fileInGuide, reference, writeScript } from '../support/cluster-guide.ts';
import { fromCondaForge } from '../support/conda-forge.ts';
import { conclude } from '../support/external-session.ts';
import { startS3 } from './remote-tiers/servers.ts';

const myBroker = `set -e
while [ $# -gt 0 ]; do export "my$(echo "$1" | tr -s - _)=$2"; shift 2; done
if [ "$my_etcd" ]; then
  echo "$my_etcd" >> etcd-addresses
  etcdctl --endpoints "$my_etcd" put "peer/$my_id" "$my_id@127.0.0.1:$my_peer_port"
  peers() { etcdctl --endpoints "$my_etcd" get --prefix --print-value-only peer/; }
  until [ "$(peers | wc -l)" -eq 3 ]; do sleep 1; done
  my_peers=$(peers | paste -s -d , -)
  set -- --remote "s3://$my_bucket" --config remote.log.manager.task.interval.ms=500 \\
    --config log.initial.task.delay.ms=500 --config log.retention.check.interval.ms=500
fi
for peer in $(echo "$my_peers" | tr , ' '); do set -- "$@" --controller "$peer"; done
exec ${reference} "$@" --combined --node-id "$my_id" --port "\${my_listen##*:}" --data "$my_data" \\
  --cluster-id "$KTCK_CLUSTER_ID"`;

const withoutScript = `schemaVersion: 1
name: my-cluster
version: 0.3.0
kind: broker
launch:
  argv:
    - sh
    - -c
    - exec ./my-broker --id "$KTCK_NODE_ID" --listen "$KTCK_LISTEN" --data "$KTCK_DATA_DIR" --peers "$KTCK_NODES_PEER"
  ports: [peer]
topology:
  nodes: [3]
`;

await conclude(async () => {
  const { path: folder } = temporaryDirectory('ktck-services-');
  const subjectFile = join(folder, 'ktck.subject.yaml');
  writeScript(join(folder, 'my-broker'), myBroker);
  writeFileSync(subjectFile, withoutScript);
  await expectVerdict(folder, ['committed-offsets/after-a-kill'], 'pass');

  const PATH = [fromCondaForge('etcd'), fromCondaForge('awscli'), process.env.PATH].join(delimiter);
  const s3 = await startS3(join(folder, 's3'));
  try {
    // The tools must use neither the accounts of this machine nor a metadata service.
    for (const name of Object.keys(process.env))
      if (/^(AWS_|ETCD)|_proxy$/i.test(name)) delete process.env[name];
    Object.assign(process.env, s3.environment, { PATH, HOME: folder, AWS_EC2_METADATA_DISABLED: 'true' });
    const file = fileInGuide('ktck.subject.yaml, with services').replaceAll(
      'http://127.0.0.1:9000',
      s3.environment.AWS_ENDPOINT_URL!,
    );
    writeFileSync(subjectFile, `${file}remoteTier: {}\nwaits: { tieringMs: 60000 }\n`);
    const buckets = readdirSync(join(folder, 's3'));
    await expectVerdict(folder, ['committed-offsets/after-a-kill', 'tiered/concurrent-readers'], 'pass');
    assert.deepEqual(readdirSync(join(folder, 's3')), buckets);
    for (const address of readFileSync(join(folder, 'etcd-addresses'), 'utf8').trim().split('\n'))
      assert(!(await isListening(parseTcpAddress(`tcp:${address}`)!)), `etcd still listens on ${address}`);
  } finally {
    await s3.process.stop('kill', 0);
  }
  return 'the files of the guide pass with etcd and S3, and leave no server and no bucket';
});

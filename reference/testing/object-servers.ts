/**
 * Imitations of S3 and of WebHDFS on loopback, so that the tests need no server. They answer as rclone 1.73
 * and Hadoop 3.4 do in the external tests. Of a signature only the access key id is checked.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

type Answer = readonly [status: number, body?: string | Uint8Array, headers?: Record<string, string>];
type Respond = (url: URL, request: IncomingMessage, body: Buffer) => Answer;

export interface ObjectServer {
  /** The settings of a broker that uses it. */
  readonly settings: Readonly<Record<string, string>>;
  /** By their paths. */
  readonly objects: Map<string, Buffer>;
  /** Answers in place of the server if it returns true. */
  intercept: (request: IncomingMessage, response: ServerResponse) => boolean;
  close(): Promise<void>;
}

async function serve(
  objects: Map<string, Buffer>,
  respond: Respond,
  settingsAt: (host: string) => Record<string, string>,
): Promise<ObjectServer> {
  const server = createServer((request, response) => {
    if (running.intercept(request, response)) return;
    const answer = (received: Buffer): void => {
      const url = new URL(request.url!, `http://${request.headers.host}`);
      const [status, body, headers] = respond(url, request, received);
      response.writeHead(status, headers).end(body);
    };
    buffer(request).then(answer, () => response.destroy());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const running: ObjectServer = {
    settings: settingsAt(`127.0.0.1:${(server.address() as AddressInfo).port}`),
    objects,
    intercept: () => false,
    async close() {
      const closed = new Promise((done) => server.close(done));
      server.closeAllConnections();
      await closed;
    },
  };
  return running;
}

const s3Error = (status: number, code: string, more = ''): Answer => [
  status,
  `<Error><Code>${code}</Code>${more}</Error>`,
];

function s3Read(object: Buffer | undefined, range: string | undefined): Answer {
  if (object === undefined) return s3Error(404, 'NoSuchKey');
  if (range === undefined) return [200, object];
  const [first, last] = range.slice('bytes='.length).split('-').map(Number) as [number, number];
  if (first >= object.length) return s3Error(416, 'InvalidRange');
  const part = object.subarray(first, last + 1);
  return [206, part, { 'content-range': `bytes ${first}-${first + part.length - 1}/${object.length}` }];
}

/** With the one bucket `bucket`. `uploads` has the parts of the unfinished uploads. */
export async function imitateS3(): Promise<ObjectServer & { readonly uploads: Map<string, Buffer[]> }> {
  const [objects, uploads] = [new Map<string, Buffer>(), new Map<string, Buffer[]>()];
  const upload: Respond = ({ pathname, searchParams }, { method }, body) => {
    const [id, number] = [searchParams.get('uploadId')!, searchParams.get('partNumber')];
    const parts = uploads.get(id);
    if (parts === undefined) return s3Error(404, 'NoSuchUpload');
    if (number !== null) {
      parts[Number(number)] = body;
      return [200, '', { etag: `"${number}"` }];
    }
    uploads.delete(id);
    if (method === 'DELETE') return [204];
    const listed = [...String(body).matchAll(/<ETag>"(\d+)"</g)].map(([, tag]) => parts[Number(tag)]!);
    objects.set(pathname, Buffer.concat(listed));
    return [200, '<CompleteMultipartUploadResult></CompleteMultipartUploadResult>'];
  };
  const respond: Respond = (url, request, body) => {
    const { pathname, searchParams } = url;
    const { authorization = '', range } = request.headers;
    if (!authorization.includes('Credential=made-up-id/'))
      return s3Error(403, 'InvalidAccessKeyId', `<Message>${authorization}</Message>`);
    if (!pathname.startsWith('/bucket/')) return s3Error(404, 'NoSuchBucket');
    if (searchParams.has('uploadId')) return upload(url, request, body);
    if (request.method === 'GET') return s3Read(objects.get(pathname), range);
    if (searchParams.has('uploads')) {
      uploads.set(`+${pathname}`, []);
      return [
        200,
        `<InitiateMultipartUploadResult><UploadId>+${pathname}</UploadId></InitiateMultipartUploadResult>`,
      ];
    }
    if (request.method === 'PUT') objects.set(pathname, body);
    else objects.delete(pathname);
    return [200];
  };
  const server = await serve(objects, respond, (host) => ({
    'rsm.config.url': 's3://bucket/some/prefix',
    'rsm.config.s3.endpoint.url': `http://${host}`,
    'rsm.config.s3.region': 'made-up-1',
    'rsm.config.s3.access.key.id': 'made-up-id',
    'rsm.config.s3.secret.access.key': 'made-up-secret',
  }));
  return Object.assign(server, { uploads });
}

const hadoopError = (status: number, exception: string, message: string): Answer => [
  status,
  JSON.stringify({ RemoteException: { exception, message } }),
];

/** Name node and data node in one. Only the user `kafka` has access. */
export async function imitateWebHdfs(): Promise<ObjectServer> {
  const objects = new Map<string, Buffer>();
  const respond: Respond = ({ href, pathname, searchParams }, _, body) => {
    const [op, user, object] = [searchParams.get('op'), searchParams.get('user.name'), objects.get(pathname)];
    if (user !== 'kafka')
      return hadoopError(403, 'AccessControlException', `Permission denied: user=${user}`);
    if (op === 'DELETE') return [200, JSON.stringify({ boolean: objects.delete(pathname) })];
    const redirect: Answer | undefined = searchParams.has('data-node')
      ? undefined
      : [307, '', { location: `${href}&data-node` }];
    if (op === 'CREATE') {
      if (redirect === undefined) objects.set(pathname, body);
      return redirect ?? [201];
    }
    if (object === undefined) return hadoopError(404, 'FileNotFoundException', 'File does not exist');
    if (op === 'GETFILESTATUS') return [200, JSON.stringify({ FileStatus: { length: object.length } })];
    const offset = Number(searchParams.get('offset'));
    if (offset > 0 && offset >= object.length)
      return hadoopError(403, 'IOException', 'Offset out of the range');
    return (
      redirect ?? [200, object.subarray(offset, offset + Number(searchParams.get('length') ?? object.length))]
    );
  };
  return await serve(objects, respond, (host) => ({
    'rsm.config.url': `webhdfs://${host}/some/path`,
    'rsm.config.hdfs.user': 'kafka',
  }));
}

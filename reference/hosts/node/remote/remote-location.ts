/**
 * Where the remote tier is, from the settings `rsm.config.*` and the environment. No other source is asked
 * for an endpoint or for credentials: no file of the AWS tools, and no metadata service.
 *
 * Errors  `StartRefused`. It never repeats an address or a value, which could have a secret in it.
 */
import { userInfo } from 'node:os';
import { resolve } from 'node:path';
import { StartRefused } from '../launch/start-refused.ts';
import { CREDENTIALS, type StoreSettings } from './remote-settings.ts';

export interface S3Location {
  readonly kind: 's3';
  /** For messages. */
  readonly name: string;
  /** The URL of an object is `<base>/<key>`. */
  readonly base: string;
  readonly region: string;
  readonly credentials: {
    readonly accessKeyId: string;
    readonly secretAccessKey: string;
    readonly sessionToken?: string;
  };
}

export interface HdfsLocation {
  readonly kind: 'webhdfs';
  readonly name: string;
  readonly base: string;
  readonly user: string;
}

export type RemoteLocation =
  { readonly kind: 'directory'; readonly name: string } | S3Location | HdfsLocation;

type Environment = Readonly<Record<string, string | undefined>>;

const FORMS = 'a directory, s3://bucket/prefix or webhdfs://host:port/path';
/** The default port of the name node's HTTP server since Hadoop 3. */
const WEBHDFS_PORT = '9870';

/** The settings that each kind of tier reads. */
export const SETTINGS_OF: Readonly<Record<RemoteLocation['kind'], readonly string[]>> = {
  directory: ['dir'],
  s3: ['url', 's3.endpoint.url', 's3.region', ...Object.keys(CREDENTIALS)],
  webhdfs: ['url', 'hdfs.user'],
};

function refuse(sentence: string): never {
  throw new StartRefused('config', sentence);
}

/** `undefined` if the settings name none. */
export function remoteLocation(
  settings: StoreSettings,
  environment: Environment,
): RemoteLocation | undefined {
  const [directory, address] = [settings.get('dir'), settings.get('url')];
  if (directory !== undefined && address !== undefined)
    refuse('There can be only one remote tier: remove rsm.config.dir or rsm.config.url.');
  if (directory !== undefined) return { kind: 'directory', name: resolve(directory) };
  if (address === undefined) return undefined;
  const url = parsed(address, 'The address of the remote tier', FORMS, ['s3:', 'webhdfs:']);
  const path = url.pathname.replace(/\/+/g, '/').replace(/\/$/, '');
  // Servers and signatures disagree about the encoding of other characters.
  if (!/^[\w./=-]*$/.test(path))
    refuse('The path of the remote tier can have letters, digits and the characters / . _ - and =.');
  if (url.protocol === 's3:') return s3Location(url.host, path, settings, environment);
  const host = `${url.hostname}:${url.port || WEBHDFS_PORT}`;
  const user = settings.get('hdfs.user') ?? (environment.HADOOP_USER_NAME || ownUser());
  return {
    kind: 'webhdfs',
    name: `webhdfs://${host}${path}`,
    base: `http://${host}/webhdfs/v1${path}`,
    user,
  };
}

function parsed(text: string, what: string, forms: string, protocols: readonly string[]): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !protocols.includes(url.protocol) || url.hostname === '')
    refuse(`${what} must be ${forms}.`);
  if (`${url.username}${url.password}${url.search}${url.hash}` !== '')
    refuse(`${what} must have no user, password or query: credentials have settings of their own.`);
  return url;
}

function ownUser(): string {
  try {
    return userInfo().username;
  } catch {
    return refuse('This process has no user name: set HADOOP_USER_NAME or rsm.config.hdfs.user.');
  }
}

function s3Location(
  bucket: string,
  path: string,
  settings: StoreSettings,
  environment: Environment,
): S3Location {
  if (!/^\w[\w.-]*$/.test(bucket))
    refuse('The bucket name must follow s3://. Name the server with AWS_ENDPOINT_URL.');
  const endpoint =
    settings.get('s3.endpoint.url') ?? (environment.AWS_ENDPOINT_URL_S3 || environment.AWS_ENDPOINT_URL);
  const named = settings.get('s3.region') ?? (environment.AWS_REGION || environment.AWS_DEFAULT_REGION);
  if (!named && !endpoint)
    refuse('S3 needs a region or an endpoint: set AWS_REGION, or AWS_ENDPOINT_URL for a server of your own.');
  const region = named || 'us-east-1';
  if (!/^[\w-]+$/.test(region)) refuse('The region of S3 must be a name such as eu-west-1.');
  const server = endpoint
    ? parsed(endpoint, 'The endpoint of S3', 'http://host:port or https://host', ['http:', 'https:'])
    : undefined;
  const ofBucket = server ? `${server.href.replace(/\/$/, '')}/${bucket}` : amazonUrl(bucket, region);
  return {
    kind: 's3',
    name: `s3://${bucket}${path} at ${new URL(ofBucket).origin}`,
    base: ofBucket + path,
    region,
    credentials: credentialsOf(settings, environment),
  };
}

/** Amazon's certificate does not cover a host name that is made of a bucket with dots. */
function amazonUrl(bucket: string, region: string): string {
  const host = `s3.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`;
  return /^[a-z0-9-]+$/.test(bucket) ? `https://${bucket}.${host}` : `https://${host}/${bucket}`;
}

/** All three come from the settings, or all from the environment. */
function credentialsOf(settings: StoreSettings, environment: Environment): S3Location['credentials'] {
  const isSet = Object.keys(CREDENTIALS).some((name) => settings.has(name));
  const values = Object.entries(CREDENTIALS).map(([name, variable]) =>
    isSet ? settings.get(name) : environment[variable]?.trim(),
  );
  const [accessKeyId, secretAccessKey, sessionToken] = values;
  if (!accessKeyId || !secretAccessKey)
    refuse(
      'S3 needs credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or rsm.config.s3.access.key.id and rsm.config.s3.secret.access.key.',
    );
  if (values.some((value = '') => /[^ -~]/.test(value)))
    refuse('The credentials of S3 must have only printable ASCII characters.');
  return { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
}

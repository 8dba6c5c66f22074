/** The picture of the chapter on authentication. */
import { sequence } from '../drawing/sequence.ts';
import type { Picture } from '../drawing/svg.ts';

export const authentication: Readonly<Record<string, Picture>> = {
  authentication: {
    title:
      'A client asks for the versions, names its mechanism, exchanges two SCRAM messages with the broker, and is then served as its user',
    drawing: sequence(
      ['client', 'broker'],
      [
        ['client', 'broker', 'ApiVersions'],
        ['broker', 'client', 'the versions', 'response'],
        ['client', 'broker', 'SaslHandshake: SCRAM-SHA-256'],
        ['broker', 'client', 'the enabled mechanisms', 'response'],
        ['client', 'broker', 'SaslAuthenticate: user ann, a nonce'],
        ['broker', 'client', 'a longer nonce, salt, iterations', 'response'],
        ['client', 'broker', 'SaslAuthenticate: the proof'],
        ['broker', 'client', 'its signature, the session lifetime', 'response'],
        'Until the session ends, every request has the principal User:ann',
        ['client', 'broker', 'Metadata'],
      ],
    ),
  },
};

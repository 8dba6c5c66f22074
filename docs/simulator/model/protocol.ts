/** What reads the frames of one protocol for the page. */
import type { MessageView } from './view.ts';

export interface Decoded extends Pick<MessageView, 'api' | 'error' | 'isRoutine'> {
  readonly fields: object;
}

/** Reads frames without their length. `connection` names the two nodes, the sender of requests first. */
export interface Protocol {
  request(frame: Uint8Array, connection: string): Decoded;
  response(frame: Uint8Array, connection: string, apiKey: number): Decoded;
}

/**
 * What the controller needs of `network/channels`: one connection for each broker.
 *
 * Shape   `Channels` is a `ControlChannels`; tests have a scripted one.
 * Errors  a request without an answer ends in `Disconnected`.
 */
import type { Draft, Messages } from '../../core/protocol/codec.ts';
import type { ChannelOptions, PeerApi, Replied } from '../../network/channels/channel.ts';

export interface ControlChannel {
  send<Name extends PeerApi>(
    name: Name,
    version: number,
    body: Draft<Messages[`${Name}Request`]>,
    replied: Replied<Name>,
  ): void;
}

export interface ControlChannels {
  open(options: ChannelOptions): ControlChannel;
  /** Closes the channel permanently. Its pending callbacks are not called. */
  close(channel: ControlChannel): void;
}

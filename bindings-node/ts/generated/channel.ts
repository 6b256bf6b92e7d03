// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { waitThenTake } from "../feed.js";
import { NATIVE, Named, VALUES } from "../held.js";
import { type CallOptions, call } from "../queue.js";
import * as records from "./records.js";

/**
 * A named line between the peers of a ring. A message goes to one peer, at most once and in order, and a
 * loss is reported as a gap. An announcement is a small value of one peer that all others know, until the
 * peer withdraws it or leaves the ring.
 */
export class Channel<T> extends Named<T> {
  /**
   * Returns the peers of the ring, including this one.
   *
   * *Errors*: `closed`.
   * *Consistency*: as this peer knows the ring.
   * *Cost*: none.
   */
  async peers(options?: CallOptions): Promise<records.ChannelPeer[]> {
    return (await call<records.ChannelPeerFields[]>(this[NATIVE], "channel.peers", [], options)).map(
      records.channelPeer,
    );
  }

  /**
   * Returns the announcements of all peers, including this one. Those of a dead member stay until the ring has
   * given it up.
   *
   * *Errors*: `timeout` if a new peer does not get them in time; `closed`.
   * *Consistency*: shows each `announce` and `withdraw` that returned while this peer was live.
   * *Cost*: none, once this peer has heard from all live ones.
   */
  async announcements(options?: CallOptions): Promise<records.Announcement<T>[]> {
    return (await call<records.AnnouncementFields[]>(this[NATIVE], "channel.announcements", [], options)).map(
      (each) => records.announcement(each, this[VALUES]),
    );
  }

  /**
   * Waits for events, and returns all that have arrived. The first ones name the peers and announcements that
   * there are. A call that is cancelled loses none.
   *
   * *Errors*: `closed` when this peer has ended.
   * *Consistency*: 64 MiB of messages may wait; later ones are counted in a gap.
   * *Cost*: none.
   */
  async receive(options?: CallOptions): Promise<records.ChannelEvent<T>[]> {
    return (await waitThenTake<records.ChannelEventFields[]>(this[NATIVE], "channel", options)).map((each) =>
      records.channelEvent(each, this[VALUES]),
    );
  }

  /**
   * Sends a message to the peer with this id or address.
   *
   * *Errors*: `not_found` if there is no such peer; `invalid` for a payload over "max_value"; `timeout`;
   * `closed`.
   * *Consistency*: at most once, and in order for each sender. The receiver gets a gap in place of lost
   * messages.
   * *Cost*: no round trip; it waits while 2 MiB are on their way.
   */
  async send(peer: string, payload: T, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "channel.send", [peer, this[VALUES].encode(payload)], options);
  }

  /**
   * Announces a small value of this peer under a name, in place of the one before.
   *
   * *Errors*: `invalid` for a bad name, or a value over 64 KiB; `limited` if this peer has announced 16 MiB;
   * `timeout`: it is announced, and some peer does not know yet; `closed`.
   * *Consistency*: when this returns, all live peers know it. Others learn it when they join or come back.
   * *Cost*: a round trip to all peers.
   */
  async announce(name: string, value: T, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "channel.announce", [name, this[VALUES].encode(value)], options);
  }

  /**
   * Ends an announcement of this peer, if there is one.
   *
   * *Errors*: as `announce`.
   * *Consistency*: as `announce`.
   * *Cost*: as `announce`.
   */
  async withdraw(name: string, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "channel.withdraw", [name], options);
  }
}

// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { checked } from "./checks.js";
import { type Opening, opening, waitThenTake } from "./feed.js";
import { Subscription } from "./feeds.js";
import { Held, NATIVE, Named, VALUES } from "./held.js";
import type * as Options from "./options.js";
import type { Content } from "./packed.js";
import { type CallOptions, call, read } from "./queue.js";
import * as records from "./records.js";

/**
 * A call of a command with the state of its key, as a handler of `define` gets it. Its changes are stored
 * when the handler returns, and dropped if it fails.
 */
export class Command<T> extends Held<T> {
  /** Returns the name that it was defined under. */
  get name(): string {
    return read(this[NATIVE], "command.name");
  }

  /** Returns its key. */
  get key(): string {
    return read(this[NATIVE], "command.key");
  }

  /** Returns the payload that the caller has sent. */
  get payload(): T {
    return this[VALUES].decode(read<Content>(this[NATIVE], "command.payload"));
  }

  /**
   * Returns the time of the command, to the millisecond. Use it in place of the clock of the machine, which
   * may be behind that of the peer that had the key before.
   */
  get now(): Date {
    return read(this[NATIVE], "command.now");
  }

  /**
   * Returns a copy of the state of the key; nothing if the key is absent. Only `keep` and `delete` change the
   * state.
   */
  get state(): T | undefined {
    const found = read<Content | undefined>(this[NATIVE], "command.state");
    return found === undefined ? undefined : this[VALUES].decode(found);
  }

  /** Returns the time until the key expires, if it does. */
  get ttlMs(): number | undefined {
    const found = read<bigint | undefined>(this[NATIVE], "command.ttl");
    return found === undefined ? undefined : Number(found) / 1e3;
  }

  /** Replaces the state of the key. */
  keep(state: T, options?: Options.KeepOptions): void {
    read(this[NATIVE], "command.keep", [this[VALUES].encode(state), checked(options ?? {})]);
  }

  /** Removes the key, and its time to live. */
  delete(): void {
    read(this[NATIVE], "command.delete");
  }
}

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

/**
 * A rate limiter whose state the peers of a ring keep. Each key has its own tokens, which come back at an
 * even rate. A peer that joins or leaves lets nothing extra through.
 */
export class Limiter extends Held {
  /**
   * Returns a limiter with one more limit on each key, such as a daily quota beside a rate. A call takes from
   * all limits or from none. This limiter is not changed.
   *
   * *Errors*: `invalid` if the count, the period or the burst is zero, or if it has a limit with this period.
   * *Cost*: none.
   */
  also(count: number, perMs: number, options?: Options.AlsoOptions): Limiter {
    return new Limiter(read(this[NATIVE], "limiter.also", [count, perMs, checked(options ?? {})]));
  }

  /**
   * Returns whether `take` would be allowed, and takes nothing.
   *
   * *Errors*: as `take`.
   * *Cost*: a round trip to the first peer that keeps the key.
   */
  async peek(key: string, options?: Options.TakeOptions): Promise<records.Decision> {
    return records.decision(await call(this[NATIVE], "limiter.peek", [key], options));
  }

  /**
   * Takes tokens of a key if it has enough, and returns the decision. A refusal takes nothing.
   *
   * *Errors*: `invalid` for a bad key, or a cost above the burst; `quorum`, `unavailable` or `limited` in an
   * outage, unless `whenDown` decides; `closed`.
   * *Consistency*: as the `mode` of the limiter says.
   * *Cost*: a round trip to the first peer that keeps the key; none for a leased token.
   */
  async take(key: string, options?: Options.TakeOptions): Promise<records.Decision> {
    return records.decision(await call(this[NATIVE], "limiter.take", [key], options));
  }

  /**
   * Waits until a key has enough tokens, and takes them. It returns a refusal as soon as the `timeoutMs`
   * cannot suffice.
   *
   * *Errors*: as `take`.
   * *Consistency*: callers that wait are not served in order.
   * *Cost*: one `take` for each try.
   */
  async wait(key: string, options?: Options.WaitOptions): Promise<records.Decision> {
    return records.decision(await call(this[NATIVE], "limiter.wait", [key], options));
  }

  /**
   * Gives tokens back to a key, up to its burst.
   *
   * *Errors*: as `take`.
   * *Cost*: as `peek`.
   */
  async refund(key: string, options?: Options.TakeOptions): Promise<records.Decision> {
    return records.decision(await call(this[NATIVE], "limiter.refund", [key], options));
  }

  /**
   * Gives a key its whole burst again.
   *
   * *Errors*: as `take`, but an outage is always an error.
   * *Cost*: as `peek`.
   */
  async reset(key: string, options?: CallOptions): Promise<void> {
    await call(this[NATIVE], "limiter.reset", [key], options);
  }
}

/**
 * A namespace of topics on a ring. A message goes only to the peers that have a subscriber for it, and is
 * not stored.
 */
export class PubSub<T> extends Named<T> {
  /**
   * Sends a message to the subscribers of a topic, such as "flights.SFO.late".
   *
   * *Errors*: `invalid` for a bad topic, or a payload over "max_value"; `timeout`; `closed`. A dead peer is no
   * error.
   * *Consistency*: at most once, and in order for each publishing peer.
   * *Cost*: one copy for each peer with a subscriber, and no round trip.
   */
  async publish(topic: string, payload: T, options?: CallOptions): Promise<records.Sent> {
    return records.sent(
      await call(this[NATIVE], "pubsub.publish", [topic, this[VALUES].encode(payload)], options),
    );
  }

  /**
   * Subscribes to the topics that a filter matches. In a filter, "*" stands for one word between dots, and ">"
   * at its end for one or more.
   *
   * *Errors*: `invalid` for a bad filter, or on a client; `timeout`; `closed`.
   * *Consistency*: each message that is published after this has returned arrives, or a gap says that it did
   * not.
   * *Cost*: a round trip to all peers.
   *
   * @example
   * const ring = await joinRing("ring://127.0.0.1:0");
   * const news = await ring.pubsub("news", { codec: json<number>() });
   * const late = await news.subscribe("late.*");
   * await news.publish("late.SFO", 25);
   * for await (const event of late) {
   *   if (event.kind === "message") console.log(event.topic, event.payload);
   *   break; // unsubscribes
   * }
   * await ring.leave();
   */
  subscribe(
    filter: string,
    options: Options.SubscribeOptions = {},
  ): Opening<Subscription<T>, records.TopicEvent<T>> {
    return opening(
      async () =>
        new Subscription(
          await call(this[NATIVE], "pubsub.subscribe", [filter], options),
          this[VALUES],
          options.signal,
        ),
    );
  }
}

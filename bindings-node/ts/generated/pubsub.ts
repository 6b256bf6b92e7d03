// @generated from bindings-core/src/api by `make generate`: calls that only pass on what they are given.

import { type Opening, opening } from "../feed.js";
import { NATIVE, Named, VALUES } from "../held.js";
import { type CallOptions, call } from "../queue.js";
import { Subscription } from "./feeds.js";
import type * as Options from "./options.js";
import * as records from "./records.js";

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
   * *Cost*: one copy for each peer with a subscriber. Only the first message of this process for a
   * subscription waits for a round trip, and the first 100 of a client.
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

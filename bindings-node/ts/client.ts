// The client of an engine.

import { ClientCalls } from "./generated/client_calls.js";
import { Scope } from "./generated/scope.js";
import type { ClientStatus } from "./generated/words.js";
import type { Handle } from "./handle.js";
import { NATIVE } from "./held.js";
import { type CallOptions, call } from "./queue.js";

/** A client of one engine: a {@link Scope} whose maps and streams are each by themselves. */
export class Client extends ClientCalls {
  /** What kind of engine it has: the scheme of its URL. */
  readonly engine: string;

  /** @internal */
  constructor(native: Handle, url: string | URL) {
    super(native);
    this.engine = String(url).replace(/:.*/s, "");
  }

  /**
   * A scope: its maps and streams have it in front of their names, and can be changed together in one {@link Step}.
   * *Errors*: its maps and streams refuse a bad name when they are opened.
   *
   * @example
   * const shop = client.scope("shop");
   * const [orders, totals] = [await shop.stream("orders"), await shop.map("totals")];
   */
  scope(name: string): Scope {
    return new Scope(this[NATIVE], { scope: name });
  }

  /**
   * The status now, and each time that it has changed, up to `"closed"`. A change that is over before the loop comes back for
   * the next one is not given. While it waits, the process stays alive.
   *
   * @example
   * for await (const status of client.statuses({ signal })) console.log(status);
   */
  async *statuses(options?: CallOptions): AsyncGenerator<ClientStatus, undefined> {
    let status = this.status;
    yield status;
    while (status !== "closed") {
      status = await call<ClientStatus>(this[NATIVE], "client.status_after", [status], options);
      yield status;
    }
  }
}

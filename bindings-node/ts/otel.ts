// OpenTelemetry spans for tasks and events: `@ponos/ponos/otel`. It needs the package `@opentelemetry/api`.
// The context travels in headers, written by the global propagator, so a trace continues in any language.

import {
  type Attributes,
  context,
  propagation,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  trace,
} from "@opentelemetry/api";
import type { Pool } from "./index.js";

interface Named {
  readonly name: string;
}

/** A job or an event. */
interface Message {
  readonly id: string;
  readonly headers: Iterable<readonly [name: string, value: Uint8Array]>;
}

const decoder = new TextDecoder();

/** Gives each enqueue of a pool a span, and each handler of the workers that start later. */
export function instrument<T>(pool: Pool<T>): Pool<T> {
  pool.use({
    enqueue({ kind, options }, next) {
      const own = options.headers ?? {};
      const pairs = Symbol.iterator in own ? [...own] : Object.entries(own);
      const add = (headers: Record<string, string>) =>
        next({ ...options, headers: new Map([...pairs, ...Object.entries(headers)]) });
      return send(pool, add, { "messaging.ponos.kind": kind });
    },
    handle: (job, next) =>
      processing(pool, job, next, {
        "messaging.ponos.kind": job.kind,
        "messaging.ponos.attempt": job.attempt,
      }),
  });
  return pool;
}

/** Runs `publish` in a span, with the headers to publish with. */
export function send<R>(
  stream: Named,
  publish: (headers: Record<string, string>) => R | Promise<R>,
  attributes: Attributes = {},
): Promise<R> {
  return inSpan("send", stream, attributes, () => {
    const headers = {};
    propagation.inject(context.active(), headers);
    return publish(headers);
  });
}

/** Runs the work on an event in a span, in the trace of its publisher. */
function processing<R>(
  stream: Named,
  event: Message,
  work: () => R | Promise<R>,
  attributes: Attributes = {},
): Promise<R> {
  const carrier = Object.fromEntries(
    Array.from(event.headers, ([name, value]) => [name, decoder.decode(value)]),
  );
  // From the root: work without a trace does not join that in which the worker was started.
  return context.with(propagation.extract(ROOT_CONTEXT, carrier), () =>
    inSpan("process", stream, { "messaging.message.id": event.id, ...attributes }, work),
  );
}

export { processing as process };

function inSpan<R>(
  operation: "send" | "process",
  { name }: Named,
  own: Attributes,
  work: () => R | Promise<R>,
): Promise<R> {
  const kind = operation === "send" ? SpanKind.PRODUCER : SpanKind.CONSUMER;
  const attributes = {
    "messaging.system": "ponos",
    "messaging.operation.name": operation,
    "messaging.operation.type": operation,
    "messaging.destination.name": name,
    ...own,
  };
  return trace
    .getTracer("ponos")
    .startActiveSpan(`${operation} ${name}`, { kind, attributes }, async (span) => {
      try {
        return await work();
      } catch (error) {
        // A task that waits has not failed.
        if (error instanceof Error && "code" in error && error.code === "PONOS_SUSPENDED") throw error;
        if (error instanceof Error) span.recordException(error);
        span.setStatus({ code: SpanStatusCode.ERROR, message: error instanceof Error ? error.message : "" });
        throw error;
      } finally {
        span.end();
      }
    });
}

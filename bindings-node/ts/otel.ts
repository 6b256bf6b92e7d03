// OpenTelemetry spans for tasks and events: `@ponos/ponos/otel`. It needs the package `@opentelemetry/api`.
// The context travels in headers, written by the global propagator, so a trace continues in any language.

import {
  type Attributes,
  type Context,
  context,
  type Link,
  propagation,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  type SpanOptions,
  SpanStatusCode,
  trace,
} from "@opentelemetry/api";
import { PonosError } from "./error.js";
import { NATIVE } from "./held.js";
import type { EventHeaders, Message, Pool } from "./index.js";
import { aroundSteps, type StepEnd } from "./once.js";
import { type Outcome, outcomeOfAttempt } from "./outcome.js";
import { Delivery } from "./sink.js";

interface Named {
  readonly name: string;
}

/** A pool or a stream. The name of its spans has the `title`, or else its own name. */
interface Destination extends Named {
  readonly title?: string | undefined;
}

/** A job or an event. */
interface Received {
  readonly id: string;
  readonly headers: Iterable<readonly [name: string, value: Uint8Array]>;
}

type Pairs = (readonly [name: string, value: string | Uint8Array])[];

const decoder = new TextDecoder();

/** Options of {@link instrument}. */
export interface InstrumentOptions {
  /** The name of a span has the kind of its task, as in `process send`. Default: it has the name of the pool. */
  nameByKind?: boolean | undefined;
}

/** Gives each enqueue of a pool a span, and each handler and step of the workers that start later. */
export function instrument<T>(pool: Pool<T>, { nameByKind }: InstrumentOptions = {}): Pool<T> {
  const destination = (kind: string): Destination => ({
    name: pool.name,
    title: nameByKind ? kind : undefined,
  });
  pool.use({
    enqueue: ({ kind, payloads, options }, next) =>
      sending(
        destination(kind),
        payloads.length,
        [options.headers],
        { "messaging.ponos.kind": kind },
        ([headers]) => next({ ...options, headers }),
      ),
    handle: (job, next) => {
      aroundSteps.set(job[NATIVE], inStepSpan);
      const attributes = { "messaging.ponos.kind": job.kind, "messaging.ponos.attempt": job.attempt };
      return inProcessSpan(destination(job.kind), job, attributes, next, outcomeOfAttempt(job[NATIVE]));
    },
  });
  return pool;
}

function inStepSpan(name: string, attempt: () => Promise<StepEnd>): Promise<StepEnd> {
  return recorded(`step ${name}`, { attributes: { "messaging.ponos.step": name } }, async (span) => {
    const [outcome, data] = await attempt();
    if (outcome === "timed_out") fail(span, "timeout", "the step ran for longer than its timeout");
    else if (outcome !== "returned") fail(span, "step_failed", String(data));
    return [outcome, data];
  });
}

/** Runs `publish` in a span, with the headers to publish with. If the event has headers of its own, use {@link sendWith}. */
export function send<R>(
  stream: Named,
  publish: (headers: Record<string, string>) => R | Promise<R>,
  attributes: Attributes = {},
): Promise<R> {
  return sending(stream, 1, [undefined], attributes, () => publish(currentHeaders()));
}

/** Runs `publish` in a span. It gets `headers` with a trace context: their own, or else that of the span. */
export function sendWith<R>(
  stream: Named,
  headers: EventHeaders | undefined,
  publish: (headers: EventHeaders) => R | Promise<R>,
  attributes: Attributes = {},
): Promise<R> {
  return sending(stream, 1, [headers], attributes, ([traced = []]) => publish(traced));
}

/** Runs `publish` in a span. It gets the messages, each with a trace context: its own, or else that of the span. */
export async function sendBatch<T, R>(
  stream: Named,
  messages: Iterable<Message<T>>,
  publish: (messages: Message<T>[]) => R | Promise<R>,
  attributes: Attributes = {},
): Promise<R> {
  const batch = [...messages];
  const given = batch.map((message) => message.headers);
  return sending(stream, batch.length, given, attributes, (traced) =>
    publish(batch.map((message, at) => ({ ...message, headers: traced[at] }))),
  );
}

/** Runs the work on an event in a span, in the trace of its publisher. */
function processing<R>(
  stream: Named,
  event: Received,
  work: () => R | Promise<R>,
  own: Attributes = {},
): Promise<R> {
  return inProcessSpan(stream, event, own, work);
}

function inProcessSpan<R>(
  destination: Destination,
  event: Received,
  own: Attributes,
  work: () => R | Promise<R>,
  outcome?: Promise<Outcome>,
): Promise<R> {
  const attributes: Attributes = { "messaging.message.id": event.id, ...own };
  if (event instanceof Delivery) attributes["messaging.consumer.group.name"] = event[NATIVE].group;
  const creation = extract([...event.headers]);
  // The current span is not the parent, so a link keeps the way to it.
  const links = [linkTo(creation), linkTo(context.active())].filter((link) => link !== undefined);
  const options = { kind: SpanKind.CONSUMER, links, attributes };
  return context.with(creation, () => inSpan("process", destination, options, work, outcome));
}

export { processing as process };

/** Runs `work` in the span of `count` messages. That links to the headers that have a context, and writes its own into the others. */
async function sending<R>(
  destination: Destination,
  count: number,
  given: (EventHeaders | undefined)[],
  own: Attributes,
  work: (traced: Pairs[]) => R | Promise<R>,
): Promise<R> {
  const all = given.map(pairsOf);
  const found = all.map((headers) => linkTo(extract(headers)));
  const links = found.filter((link) => link !== undefined);
  // Only a span whose context travels with a message is a producer.
  const kind = links.length === all.length ? SpanKind.CLIENT : SpanKind.PRODUCER;
  const attributes = count === 1 ? own : { "messaging.batch.message_count": count, ...own };
  return inSpan("send", destination, { kind, links, attributes }, () =>
    work(all.map((headers, at) => (found[at] ? headers : inject(headers)))),
  );
}

function inSpan<R>(
  operation: "send" | "process",
  { name, title = name }: Destination,
  options: SpanOptions,
  work: () => R | Promise<R>,
  outcome?: Promise<Outcome>,
): Promise<R> {
  const attributes = {
    "messaging.system": "ponos",
    "messaging.operation.name": operation,
    "messaging.operation.type": operation,
    "messaging.destination.name": name,
    ...options.attributes,
  };
  const spanName = `${operation} ${title}`;
  const all = { ...options, attributes };
  return outcome ? untilOutcome(spanName, all, work, outcome) : recorded(spanName, all, () => work());
}

/** Runs `work` in a span that ends with the attempt of its task, and has the status of that. */
function untilOutcome<R>(
  name: string,
  options: SpanOptions,
  work: () => R | Promise<R>,
  outcome: Promise<Outcome>,
): Promise<R> {
  return trace.getTracer("ponos").startActiveSpan(name, options, async (span) => {
    void outcome.then((ended) => {
      if (ended && "thrown" in ended) record(span, ended.thrown);
      else if (ended) fail(span, "task_failed", ended.reason);
      span.end();
    });
    return await work();
  });
}

function recorded<R>(name: string, options: SpanOptions, work: (span: Span) => R | Promise<R>): Promise<R> {
  return trace.getTracer("ponos").startActiveSpan(name, options, async (span) => {
    try {
      return await work(span);
    } catch (error) {
      record(span, error);
      throw error;
    } finally {
      span.end();
    }
  });
}

function record(span: Span, error: unknown): void {
  // A task that waits has not failed.
  if (error instanceof PonosError && error.kind === "suspended") return;
  if (error instanceof Error) span.recordException(error);
  fail(span, errorType(error), error instanceof Error ? error.message : "");
}

function fail(span: Span, type: string, message: string): void {
  span.setAttribute("error.type", type);
  span.setStatus({ code: SpanStatusCode.ERROR, message });
}

function errorType(error: unknown): string {
  if (error instanceof PonosError) return error.kind;
  if (!(error instanceof Error)) return "_OTHER";
  // A subclass that sets no name inherits "Error".
  return error.name === "Error" ? error.constructor.name || error.name : error.name;
}

function linkTo(to: Context): Link | undefined {
  const span = trace.getSpanContext(to);
  return span && trace.isSpanContextValid(span) ? { context: span } : undefined;
}

function pairsOf(headers: EventHeaders | undefined): Pairs {
  const given = headers ?? {};
  return Symbol.iterator in given ? [...given] : Object.entries(given);
}

function extract(headers: Pairs): Context {
  const carrier: Record<string, string> = Object.create(null);
  for (const [name, value] of headers)
    carrier[name] ??= value instanceof Uint8Array ? decoder.decode(value) : String(value);
  // From the root: work without a trace does not join that in which the worker was started.
  return propagation.extract(ROOT_CONTEXT, carrier);
}

/** Adds the current context. The caller's baggage needs no span, so it stays. */
function inject(headers: Pairs): Pairs {
  const added = new Map(Object.entries(currentHeaders()));
  if (headers.some(([name]) => name === "baggage")) added.delete("baggage");
  const kept = headers.filter(([name]) => !added.has(name));
  return [...kept, ...added];
}

function currentHeaders(): Record<string, string> {
  const headers = {};
  propagation.inject(context.active(), headers);
  return headers;
}

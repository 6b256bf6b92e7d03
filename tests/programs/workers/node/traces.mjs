// The role `traces`: runs one task that fails at first, and then publishes an event.
// Prints its spans as the SDK has exported them.

import { open, text } from "@ponos/ponos";
import * as otel from "@ponos/ponos/otel";
import { exporter, provider } from "./exporter.mjs";

const client = await open(process.argv[2]);
const mails = otel.instrument(await client.pool("mails", { codec: text }));
const sent = await client.stream("sent", { codec: text });
const worker = await mails.work({
  async send(job) {
    if (job.attempt === 1) throw new Error("SMTP timeout");
    await otel.send(sent, (headers) => sent.publish("mail", job.header("own"), { headers }));
    await job.enqueue("archive", "", { headers: { own: "of node" } });
  },
});
await worker.ended();
await client.close();
await provider.forceFlush();
for (const span of exporter.getFinishedSpans()) {
  const { name, attributes, status, parentSpanContext } = span;
  const { traceId: trace, spanId: id } = span.spanContext();
  console.log(
    JSON.stringify({ name, trace, id, parent: parentSpanContext?.spanId, error: status.message, attributes }),
  );
}

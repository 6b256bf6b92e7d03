"""Suspends an `async def` and a `def` handler, in as many child processes as the argument says. Prints how their spans end."""

import asyncio
import os
import sys

import ponos
import ponos.sync
from opentelemetry import trace
from opentelemetry.sdk.trace import ReadableSpan, SpanProcessor, TracerProvider
from ponos import otel


class Printer(SpanProcessor):
    def on_end(self, span: ReadableSpan) -> None:
        if span.name == "process naps":
            # One write, so that the lines of two threads do not mix.
            os.write(1, f"{span.status.status_code.name} {span.attributes.get('error.type')}\n".encode())


provider = TracerProvider()
provider.add_span_processor(Printer())
trace.set_tracer_provider(provider)
app = otel.instrument(ponos.App("memory://", "naps", processes=int(sys.argv[1])))


@app.task
async def awaited(job: ponos.Job[bytes]) -> None:
    await job.sleep("nap", 3_600)


@app.task
def called(job: ponos.sync.Job[bytes]) -> None:
    job.sleep("nap", 3_600)


async def main() -> None:
    async with app.work():
        connection = await app.open()
        for kind in ("awaited", "called"):
            await connection.pool.enqueue(kind, b"")
        await asyncio.to_thread(sys.stdin.read)


if __name__ == "__main__":
    asyncio.run(main())

"""Whatever a handler is, raises or returns: its task ends as it should, and the worker goes on."""

import asyncio
import signal
import threading
from contextlib import asynccontextmanager

import ponos
import ponos.sync
import pytest


@asynccontextmanager
async def working(url, handlers, **options):
    """A pool with a worker, and a map in its scope."""
    async with ponos.open(url) as client:
        shop = client.scope("shop")
        pool = await shop.pool("p", codec=ponos.json)
        async with pool.work(handlers, **options):
            yield pool, await shop.map("stock", codec=ponos.json)


async def failed(task):
    with pytest.raises(ponos.ConflictError):
        await task.result()
    return await task.info()


class Unspeakable(Exception):
    def __str__(self):
        raise SystemExit


class Odd(BaseException):
    pass


RAISED = {
    "StopIteration: ": StopIteration,
    "StopAsyncIteration: ": StopAsyncIteration,
    "SystemExit: 3": lambda: SystemExit(3),
    "KeyboardInterrupt: ": KeyboardInterrupt,
    "GeneratorExit: ": GeneratorExit,
    "CancelledError: ": asyncio.CancelledError,
    "Odd: ": Odd,
    "Unspeakable: <str() failed>": Unspeakable,
    "OSError: \\udc80": lambda: OSError("\udc80"),
    "ValueError: xxx": lambda: ValueError("x" * 3_000_000),
}


def raises(name):
    raise RAISED[name]()


def in_thread(job):
    return raises(job.payload) if job.payload else "fine"


async def on_loop(job):
    return in_thread(job)


@pytest.mark.parametrize("handler", [in_thread, on_loop])
def test_whatever_is_raised_fails_only_its_task(run, url, handler):
    async def story():
        async with working(url, {"a": handler}, concurrency=1) as (pool, _):
            for name in RAISED:
                error = (await failed(await pool.enqueue("a", name, retries=0))).error
                assert name.strip() in error
                assert await (await pool.enqueue("a", "")).result() == "fine"

    run(story())


@pytest.mark.parametrize("handler", [in_thread, on_loop])
def test_whatever_is_raised_fails_only_its_event_or_command(url, handler):
    class Asked:
        def __init__(self, event):
            self.payload = event.value

    async def of_events(event):
        return await on_loop(Asked(event))

    async def story():
        async with ponos.open(url) as client, ponos.join_ring("ring://127.0.0.1:0") as ring:
            stream = await client.stream("s", codec=ponos.json)
            await stream.publish_batch([ponos.Message("t", name) for name in [*RAISED, ""]])
            serves = of_events if handler is on_loop else lambda event: in_thread(Asked(event))
            async with stream.serve("g", serves, from_="first", concurrency=1, backoff=[60]) as serving:
                while (serving.counts().failed, serving.counts().done) != (len(RAISED), 1):
                    await asyncio.sleep(0.005)
            store = await ring.store("s", codec=ponos.json)
            async with store.register({"a": handler, "set": lambda _: {1}}, concurrency=1):
                for name in RAISED:
                    with pytest.raises(ponos.PonosError, match=name.partition(":")[0]):
                        await store.execute("a", "k", name)
                with pytest.raises(ponos.PonosError, match="cannot be encoded"):
                    await store.execute("set", "k", "")
                assert await store.execute("a", "k", "") == ["fine"]

    asyncio.run(asyncio.wait_for(story(), 120))


def test_an_error_has_the_frames_of_the_program_and_its_cause(run, url):
    def look_up(job):
        try:
            return {}[job.payload]
        except KeyError as error:
            raise LookupError("no such user") from error

    async def story():
        async with working(url, {"a": look_up}) as (pool, _):
            return (await failed(await pool.enqueue("a", "ann", retries=0))).error.splitlines()

    first, frame, *_, cause = run(story())
    assert first.endswith("LookupError: no such user")
    assert (__file__ in frame, frame.endswith("in look_up"), cause) == (
        True,
        True,
        "caused by KeyError: 'ann'",
    )


@pytest.mark.parametrize("result", [{"cards": {"visa"}}, float("nan"), "\udc80", StopIteration()], ids=ascii)
def test_a_result_that_cannot_be_encoded_is_not_made_again(run, url, result):
    async def story():
        async with working(url, {"a": lambda _: result}) as (pool, _):
            info = await failed(await pool.enqueue("a", 0, retry_after=0.001))
            assert (info.state, info.starts, "cannot be encoded" in info.error) == ("dead", 1, True)

    run(story())


@pytest.mark.parametrize(
    ("number", "handler", "code"),
    [("SIGINT", "signal.default_int_handler", -signal.SIGINT), ("SIGTERM", "lambda *_: sys.exit(7)", 7)],
)
def test_a_signal_that_interrupts_a_handler_is_for_the_process(python, number, handler, code):
    done = python(f"""
import asyncio, signal, sys, ponos
signal.signal(signal.{number}, {handler})
async def interrupted(job):
    signal.raise_signal(signal.{number})
async def main():
    pool = await (await ponos.open("memory://")).pool("p")
    await pool.enqueue("a", b"")
    await (await pool.work({{"a": interrupted}})).ended()
asyncio.new_event_loop().run_until_complete(main())
""")
    assert done.returncode == code, done.stderr


def test_a_def_handler_has_a_job_that_waits(run, url):
    async def story():
        def sell(job):
            assert isinstance(job, ponos.sync.Job) and isinstance(job, ponos.Job)
            job.progress("half")
            child = job.enqueue("echo", job.once("price", lambda: 7))
            job.done_with(child, ponos.Step().map(stock.txn().incr("pens", -1)))

        async with working(url, {"sell": sell, "echo": lambda job: job.payload}) as (pool, stock):
            child = await (await pool.enqueue("sell", 0, retries=0)).result()
            assert (await pool.task(child).result(), stock["pens"]) == (7, -1)

    run(story())


def test_a_def_handler_of_a_stream_answers_without_await(run, url):
    async def story():
        async with ponos.open(url) as client:
            shop = client.scope("shop")
            sales, stock = await shop.stream("sales"), await shop.map("stock", codec=ponos.json)

            def sell(event):
                event.ack_with(ponos.Step().map(stock.txn().incr("pens", -1)))

            async with sales.serve("g", sell) as serving:
                await sales.publish("sold", b"")
                while not serving.counts().done:
                    await asyncio.sleep(0.005)
            assert stock["pens"] == -1

    run(story())


def test_def_handlers_that_await_their_job_elsewhere_go_on_working(run, url):
    async def report(job):
        await job.progress("half")

    async def story():
        loop = asyncio.get_running_loop()
        handlers = {
            "returns a call": lambda job: job.progress("half"),
            "returns a coroutine": lambda job: report(job),
            "returns once": lambda job: job.once("part", report.__get__(job)),
            "runs a call": lambda job: asyncio.run(job.progress("half")),
            "runs a coroutine": lambda job: asyncio.run(report(job)),
            "hands over": lambda job: asyncio.run_coroutine_threadsafe(job.progress("half"), loop).result(),
            "adds": lambda job: asyncio.run(job.progress("half")) or len(asyncio.run(job.enqueue("no", 0))),
        }
        async with working(url, handlers) as (pool, _):
            for kind in handlers:
                task = await pool.enqueue(kind, 0, retries=0)
                await task.result()
                assert (await task.info()).progress == "half", kind

    run(story())


def sums(job):
    total = 0
    for message in job:
        job.answer(total := total + message)


async def sums_on_loop(job):
    total = 0
    async for message in job:
        job.answer(total := total + message)


@pytest.mark.parametrize("handler", [sums, sums_on_loop])
def test_a_resident_loops_over_its_messages(run, url, handler):
    async def story():
        async with working(url, {"sum": handler}, grace=0.01) as (pool, _):
            await pool.dispatch("sum", "k", 0)
            assert [await pool.ask("k", number, 60) for number in (1, 2, 3)] == [1, 3, 6]
            await pool.stop("k")

    run(story())


def test_handlers_that_are_cancelled_before_their_first_step_are_reported(url):
    async def story():
        async with ponos.open(url) as client:
            pool = await client.pool("p")
            await pool.enqueue_many("a", [b""] * 20, retries=0)

            async def ends_all(_):
                for task in asyncio.all_tasks() - {main}:
                    task.cancel()
                await asyncio.sleep(0)

            main = asyncio.current_task()
            worker = await pool.work({"a": ends_all}, grace=600)
            await worker.ended()  # sooner than the grace
            assert worker.running == 0
            assert len(await pool.tasks("dead", 20)) == 1, "those that have not begun have not failed"

    async def within_time():
        async with asyncio.timeout(20):
            await story()

    asyncio.run(within_time())


def test_what_needs_no_await_works_in_any_thread(run, url):
    async def story():
        async with ponos.open(url) as client:
            pool, stream, prices = await client.pool("p"), await client.stream("s"), await client.map("m")
            task = await pool.enqueue("other", b"")
            async with pool.work({"a": print}) as worker, stream.serve("g", print) as serving:

                def read():
                    assert threading.current_thread() is not threading.main_thread()
                    serving.set_concurrency(2)
                    prices.watch().close()
                    return client.status, worker.running, pool.task(task.id).id, serving.counts().done

                assert await asyncio.to_thread(read) == ("live", 0, task.id, 0)

    run(story())

"""Clients of earlier releases run beside this one. `make test-full` builds them into PONOS_RELEASED."""

import asyncio
import json
import os
import subprocess
import sys
import time
from collections.abc import Callable
from contextlib import ExitStack

import fixture
import ponos
import ponos.sync
import pytest
from ponos_testing.paths import SUPPORT
from ponos_testing.waiting import until

V0_2_0 = "65827566"
V0_3_0 = "0ab5575c"
V0_4_0 = "533c145e"


def python_of(commit):
    return f"{os.environ['PONOS_RELEASED']}/{commit}/bin/python"


@pytest.fixture
def server():
    with fixture.running() as running:
        yield running


@pytest.mark.parametrize("commit", ["2aa90445", V0_2_0, V0_3_0, V0_4_0])
def test_an_earlier_release_shares_maps_and_streams(server, commit):
    commands = [
        [python_of(commit), fixture.HERE / "peer.py", server.url, "old"],
        [sys.executable, fixture.HERE / "peer.py", server.url, "new"],
    ]
    environment = os.environ | {"PYTHONPATH": str(SUPPORT)}
    peers = [subprocess.Popen(command, stdout=subprocess.PIPE, env=environment) for command in commands]
    try:
        old, new = (json.loads(peer.communicate(timeout=120)[0]) for peer in peers)
    finally:
        for peer in peers:
            peer.kill()
    assert old["shared"] == new["shared"]
    everything = sorted(f"{name} {number}" for name in ("old", "new") for number in range(200))
    assert [sorted(new["shared"][part]) for part in ("list", "names", "read")] == [everything] * 3
    assert new["shared"]["writes"] == 400
    assert old["consumed"] > 0 and new["consumed"] > 0


@pytest.mark.parametrize("commit", [V0_2_0, V0_3_0, V0_4_0])
def test_an_earlier_release_shares_a_pool(server: fixture.Server, commit: str) -> None:
    """Tasks of one key alternate between the releases, and each waits for the result of the one before."""
    program = """if True:
        import sys, ponos.sync
        pool = ponos.sync.open(sys.argv[1]).pool("p", codec=ponos.json)

        def count(job):
            return sum(job.results()) + 1

        def double(job):
            return pool.enqueue("new double", job.payload).result()

        def resident(job):
            for message in job:
                job.answer(message)

        pool.work({"old": count, "old double": double, "resident": resident}).ended()
    """
    handlers = {"new": lambda job: sum(job.results()) + 1, "new double": lambda job: job.payload * 2}
    with (
        subprocess.Popen([python_of(commit), "-c", program, server.url]) as old,
        ponos.sync.open(server.url) as client,
    ):
        try:
            pool = client.pool("p", codec=ponos.json)
            with pool.work(handlers):
                last = pool.enqueue("new", None, key="line")
                for kind in ["old", "new"] * 50:
                    last = pool.enqueue(kind, None, key="line", after=[last.id])
                assert last.result(timeout=120) == 101
                assert pool.enqueue("old double", 21).result(timeout=60) == 42
                pool.dispatch("resident", "ann", None)
                assert pool.ask("ann", "pen", within=60) == "pen"
        finally:
            old.kill()


def test_0_4_0_obeys_a_hold_and_shares_a_kind_whose_tasks_this_release_gathers(server):
    program = """if True:
        import sys, time, ponos.sync
        pool = ponos.sync.open(sys.argv[1]).pool("p", codec=ponos.json)
        pool.work({"call": lambda job: time.time(), "embed": lambda job: time.sleep(0.01) or "old"}).ended()
    """

    def refused(job):
        job.output("refused")
        job.hold_kind(4.0)

    def embed(jobs):
        time.sleep(0.2)
        return ["new"] * len(jobs)

    with ponos.sync.open(server.url) as client:
        pool = client.pool("p", codec=ponos.json)
        with pool.work({"call": refused}):
            task = pool.enqueue("call", None)
            until(lambda: task.why().cause == "hold", lambda: str(task.why()))
        [held_until] = [limit.held_until for limit in pool.limits()]
        with subprocess.Popen([python_of(V0_4_0), "-c", program, server.url]) as old:
            try:
                assert task.result(timeout=60) >= held_until - 0.01
                assert task.output() == []
                assert pool.limits() == []
                with pool.work(
                    {"embed": ponos.many(embed)}, defaults={"embed": {"together": 10}}, concurrency=1
                ):
                    batch = pool.enqueue_many("embed", [None] * 500)
                    assert {pool.task(each).result(timeout=60) for each in batch.tasks} == {"old", "new"}
            finally:
                old.kill()


#: Keeps the work called "long" if it is told to, and notes all else that it has done.
MEMBER = """if True:
    import asyncio, sys, ponos

    async def main(url, name, role):
        shop = (await ponos.open(url)).scope("shop")
        seen = await shop.map("seen", codec=ponos.text)

        async def handle(given):
            work = given.payload.decode()
            await seen.set(f"{given.kind} {work} {name}", "")
            await asyncio.sleep(3600 if (work, role) == ("long", "keeps") else 0.05)

        # An option that only one release has: the other must not take this consumer for dead because of it.
        lease = {"lease": 2} if name == "new" else {}
        stream = await shop.stream("s")
        await stream.serve("g", handle, from_="first", concurrency=4, prefetch=4, **lease)
        pool = await shop.pool("p", lease=2)
        worker = await pool.work({"task": handle, "resident": handle}, concurrency=4)
        await seen.set(name, "")
        await worker.ended()

    asyncio.run(main(*sys.argv[1:]))
"""


@pytest.mark.parametrize("commit", [V0_2_0, V0_4_0])
@pytest.mark.parametrize(("victim", "heir"), [("old", "new"), ("new", "old")])
def test_an_earlier_release_shares_a_group_and_a_pool_and_each_takes_over_from_the_other(
    server: fixture.Server, commit: str, victim: str, heir: str
) -> None:
    def start(name: str, role: str) -> subprocess.Popen[bytes]:
        python = python_of(commit) if name == "old" else sys.executable
        process = stack.enter_context(subprocess.Popen([python, "-c", MEMBER, server.url, name, role]))
        stack.callback(process.kill)
        wait_for(lambda: name in seen)
        return process

    def wait_for(condition: Callable[[], bool]) -> None:
        until(condition, lambda: f"more than {list(seen)}", timeout_seconds=60)

    def has_long(name: str) -> list[bool]:
        return [f"{sort} long {name}" in seen for sort in ("event", "task", "resident")]

    def short(sort: str, name: str) -> list[int]:
        return [number for number in range(200) if f"{sort} {number} {name}" in seen]

    with ExitStack() as stack:
        shop = stack.enter_context(ponos.sync.open(server.url)).scope("shop")
        seen = shop.map("seen", codec=ponos.text)
        stream = shop.stream("s")
        pool = shop.pool("p", lease=2)
        first = start(victim, "keeps")
        stream.publish("t", b"long")
        pool.enqueue("task", b"long", retries=0)
        pool.dispatch("resident", "ann", b"long", moves="never")
        wait_for(lambda: all(has_long(victim)))

        start(heir, "finishes")
        for number in range(200):
            stream.publish("t", b"%d" % number)
            pool.enqueue("task", b"%d" % number)
        time.sleep(6)  # longer than any of the leases: neither is to evict the other
        for sort in ("event", "task"):
            wait_for(lambda sort=sort: sorted(short(sort, "old") + short(sort, "new")) == list(range(200)))
            assert short(sort, "old") and short(sort, "new")
        assert not any(has_long(heir))

        first.kill()
        wait_for(lambda: all(has_long(heir)))
        wait_for(lambda: stream.info().groups[0].pending == 0)
        assert pool.tasks("dead", 10) == []


def test_what_2aa90445_enqueues_while_its_pool_is_migrated_is_run_or_refused(server):
    program = """if True:
        import asyncio, itertools, json, sys, ponos

        async def main():
            client = await ponos.open(sys.argv[1])
            pool, accepted = await client.pool("p", codec=ponos.json), {}

            async def slow(job):
                await asyncio.sleep(0.05)
                return job.payload

            async def caller(first):
                try:
                    for number in itertools.count(first, 4):
                        options = {"key": str(number % 50)} if number % 3 else {}
                        accepted[(await pool.enqueue("echo", number, **options)).id] = number
                        if number == 2000:
                            print("running", flush=True)
                except ponos.InternalError:
                    pass

            worker = await pool.work({"echo": slow}, concurrency=4)
            await asyncio.gather(*map(caller, range(4)))
            print(json.dumps(accepted), flush=True)
            await asyncio.sleep(3600)

        asyncio.run(main())
    """

    async def echo(job):
        return job.payload

    async def upgrade(old):
        async with ponos.open(server.url) as client:
            pool = await client.pool("p", codec=ponos.json)
            accepted = json.loads(await asyncio.to_thread(old.stdout.readline))
            async with pool.work({"echo": echo}):
                assert len(accepted) > 1000
                assert {task: await pool.task(task).result() for task in accepted} == accepted

    with subprocess.Popen([python_of("2aa90445"), "-c", program, server.url], stdout=subprocess.PIPE) as old:
        try:
            assert old.stdout.readline() == b"running\n"
            asyncio.run(asyncio.wait_for(upgrade(old), 120))
        finally:
            old.kill()


def test_2aa90445_reads_and_writes_a_stream_that_this_release_has_migrated(server):
    async def migrate():
        async with ponos.open(server.url) as client:
            await client.stream("lines", codec=ponos.text)

    server.restore(fixture.load(1))
    asyncio.run(migrate())
    program = """if True:
        import sys, ponos.sync
        lines = ponos.sync.open(sys.argv[1]).stream("lines", codec=ponos.text)
        lines.publish("t", "third")
        reader = lines.reader(from_="first")
        assert [next(reader).value for _ in range(3)] == ["één", "", "third"]
    """
    subprocess.run([python_of("2aa90445"), "-c", program, server.url], check=True, timeout=60)


def test_a_publisher_of_e5ebcbd_loses_nothing_and_gets_an_error_when_its_stream_is_migrated(server):
    program = """if True:
        import asyncio, itertools, sys, ponos

        async def main():
            client = await ponos.open(sys.argv[1])
            names, stream = await client.map("names", codec=ponos.text), await client.stream("s", codec=ponos.json)
            try:
                for number in itertools.count():
                    await stream.publish("t", number)
                    if number == 5000:
                        print("running", flush=True)
            except ponos.InvalidError:
                await names.set("published", str(number))
            while "new" not in names:
                await asyncio.sleep(0.05)
            await names.set("old", "goes on")

        asyncio.run(main())
    """

    async def upgrade():
        async with ponos.open(server.url) as client:
            stream, names = (
                await client.stream("s", codec=ponos.json),
                await client.map("names", codec=ponos.text),
            )
            while "published" not in names:
                await asyncio.sleep(0.05)
            count = int(names["published"])
            assert (await stream.publish("t", count)).seq == count + 1
            async with stream.reader(from_="first") as reader:
                assert [(await anext(reader)).value for _ in range(count + 1)] == list(range(count + 1))
            await names.set("new", "is here")

    with subprocess.Popen([python_of("e5ebcbd"), "-c", program, server.url], stdout=subprocess.PIPE) as old:
        try:
            assert old.stdout.readline() == b"running\n"
            asyncio.run(asyncio.wait_for(upgrade(), 60))
            assert old.wait(60) == 0
        finally:
            old.kill()


def test_a_stream_is_migrated_only_when_the_consumers_of_e5ebcbd_have_stopped(server):
    program = """if True:
        import asyncio, sys, ponos

        async def main():
            client = await ponos.open(sys.argv[1])
            stream = await client.stream("s", codec=ponos.json)
            sink = await stream.sink("g")
            await stream.publish("t", "held")
            print((await anext(sink)).value, flush=True)
            await asyncio.sleep(3600)

        asyncio.run(main())
    """

    async def upgrade(old):
        async with ponos.open(server.url) as client:
            with pytest.raises(ponos.ConflictError, match="stop them"):
                await client.stream("s", codec=ponos.json)
            old.kill()
            while server.call("PUBSUB", "CHANNELS"):
                await asyncio.sleep(0.05)
            async with (await client.stream("s", codec=ponos.json)).sink("g") as sink:
                event = await anext(sink)
                assert (event.value, event.count) == ("held", 2)

    with subprocess.Popen([python_of("e5ebcbd"), "-c", program, server.url], stdout=subprocess.PIPE) as old:
        try:
            assert old.stdout.readline() == b"held\n"
            asyncio.run(asyncio.wait_for(upgrade(old), 60))
        finally:
            old.kill()


PAYOUT = """if True:
    import asyncio, sys, ponos

    async def payout(job):
        payees = []

        async def look_up(name, position):
            async def in_turn():
                while len(payees) < position:
                    await asyncio.sleep(0.01)
                await asyncio.sleep(0.01)  # 0.3.0 stores only the millisecond of an outcome

            await job.once(name, in_turn)
            payees.append(name)

        await asyncio.gather(look_up("ann", 2), look_up("bob", 0), look_up("eve", 1))
        await job.wait("go-0")
        order = await job.once("order", lambda: payees)
        for number, payee in enumerate(order, 1):
            await asyncio.gather(*(job.call(f"{payee}-{part}", "part", part) for part in range(6)))
            await job.once(f"pay-{number}", lambda: print(payee, flush=True))
            await job.wait(f"go-{number}")
        return order

    async def main():
        pool = await (await ponos.open(sys.argv[1])).pool("p", codec=ponos.json)
        async with pool.work({"payout": payout, "part": lambda job: job.payload}):
            await asyncio.to_thread(sys.stdin.read)

    asyncio.run(main())
"""


@pytest.mark.parametrize("commit", [V0_3_0, V0_4_0])
@pytest.mark.parametrize("engine", ["redis", "sqlite"])
def test_a_durable_function_goes_back_and_forth_between_releases(server, tmp_path, engine, commit):
    url = server.url if engine == "redis" else f"sqlite://{tmp_path}/app.db"
    old, new = python_of(commit), sys.executable
    paid = []
    with ponos.sync.open(url) as client:
        task = client.pool("p", codec=ponos.json).enqueue("payout", None)
        for number, pythons in enumerate([[old], [new], [old], [old, new], [new]]):
            with ExitStack() as stack:
                pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
                workers = [
                    stack.enter_context(subprocess.Popen([python, "-c", PAYOUT, url], **pipes))
                    for python in pythons
                ]
                if number > 0:
                    task.signal(f"go-{number - 1}", True)
                until(lambda name=f"go-{number}": task.why().subject == name or task.info().state == "done")
                paid += [line for worker in workers for line in worker.communicate()[0].split()]
        assert task.result() == paid == ["bob", "eve", "ann"]


def test_a_workflow_that_died_under_0_3_0_gets_on_dead_and_is_repaired(server):
    program = """if True:
        import sys, ponos.sync
        pool = ponos.sync.open(sys.argv[1]).pool("p", codec=ponos.json)

        def order(job):
            job.once("charge", lambda: "old")
            job.call("label", "label", None)

        def label(job):
            job.once("weigh", lambda: "old")
            job.give_up("no paper")

        worker = pool.work({"order": order, "label": label})
        print(flush=True)
        sys.stdin.read()
        worker.close()
    """
    deaths = []
    handlers = {
        "order": lambda job: [job.once("charge", lambda: "new"), job.call("label", "label", None)],
        "label": lambda job: job.once("weigh", lambda: "new"),
        "failed": lambda job: deaths.append(job.dead_letter().id),
    }
    command = [python_of(V0_3_0), "-c", program, server.url]
    with ponos.sync.open(server.url) as client:
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as old:
            old.stdout.readline()
            pool = client.pool("p", codec=ponos.json)
            pool.work(handlers, defaults={"order": {"on_dead": "failed"}}).close()
            task = pool.enqueue("order", None)
            until(lambda: task.info().state == "dead")
        with pool.work(handlers):
            until(lambda: deaths == [task.id])
            task.resume()
            assert task.result(timeout=60) == ["old", "old"]
        # The pool is from before records.
        assert task.checkpoints() == []


@pytest.mark.parametrize(
    "call", ["pool('p')", "pool('p', inspect=True)", "stream('p').publish('topic', b'')"]
)
def test_0_3_0_refuses_an_object_with_parts(server, call):
    program = f"import sys, ponos.sync; ponos.sync.open(sys.argv[1]).{call}"
    with ponos.sync.open(server.url) as client:
        client.pool("p", parts=4).enqueue("send", b"")
        client.stream("p", parts=4).publish("topic", b"")
    old = subprocess.run([python_of(V0_3_0), "-c", program, server.url], capture_output=True, check=False)
    assert b"InvalidError" in old.stderr
    with ponos.sync.open(server.url) as client:
        assert client.pool("p").info().kinds[0].queued == client.stream("p").info().len == 1


@pytest.mark.parametrize("is_on_sqlite", [False, True])
def test_the_events_of_an_inspecting_handle_of_0_3_0_reach_the_parts_once(server, tmp_path, is_on_sqlite):
    url = f"sqlite://{tmp_path}/ponos.db" if is_on_sqlite else server.url
    program = """if True:
        import sys, ponos.sync
        stream = ponos.sync.open(sys.argv[1]).stream("p", inspect=True)
        stream.publish("topic", b"1", key="ann")
        stream.publish("topic", b"2", key="ann")
        stream.publish("topic", b"3", key="ann", delay=1)
    """
    with ponos.sync.open(url) as client, ponos.sync.open(url) as other:
        streams = [each.stream("p", parts=4, codec=ponos.json) for each in (client, other)]
        subprocess.run([python_of(V0_3_0), "-c", program, url], check=True)
        until(lambda: (info := streams[0].info()) and info.len >= 3)
        with streams[1].reader(from_="first") as events:
            assert [next(events).value for _ in range(3)] == [1, 2, 3]

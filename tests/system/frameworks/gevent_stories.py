"""Programs under gevent. Each hangs or fails if a call blocks the other greenlets. Arguments: story, "before" or "after", URL."""

import sys

from gevent import monkey

STORY, PATCH, URL = sys.argv[1:]
if PATCH == "after":
    import ponos.sync

    ponos.sync.open("memory://").close()
monkey.patch_all()

import asyncio
import os
import socket
from typing import Any

import gevent
import ponos.sync
from gevent.event import Event
from ponos.thread_branches import _is_alone

HANDLER_COUNT = 20
client = ponos.sync.open(URL)
pool = client.pool("reports", codec=ponos.json, lease=60)


def waits_yield() -> None:
    prices = client.map("prices", codec=ponos.json)
    watcher = prices.watch()
    waiting = [gevent.spawn(next, watcher) for _ in range(2)]
    gevent.idle()
    prices.set("pen", 1)
    prices.set("ink", 2)
    gevent.joinall(waiting, raise_error=True)
    assert gevent.get_hub().threadpool.apply(prices.incr, ("pen", 1)).value == 2
    gevent.wait()


def timeout_and_kill_end_a_call() -> None:
    task = pool.enqueue("report", 7)
    assert gevent.with_timeout(0.05, task.result, timeout_value="late") == "late"
    killed = gevent.spawn(task.result)
    survivor = gevent.spawn(task.result)
    gevent.idle()
    killed.kill()
    assert isinstance(killed.value, gevent.GreenletExit)
    with pool.work({"report": lambda job: job.payload}):
        assert survivor.get() == 7
    gevent.spawn(pool.enqueue("report", 8).result)  # the exit neither waits for it nor crashes
    gevent.idle()


def handlers_are_greenlets() -> None:
    ours, theirs = socket.socketpair()
    begun = []

    def report(job: Any) -> object:
        assert asyncio._get_running_loop() is None
        begun.append(job.id)
        while len(begun) < HANDLER_COUNT:
            gevent.sleep(0.01)
        assert asyncio.run(asyncio.sleep(0.01, "slept")) == "slept"
        job.sleep("nap", 0.01)
        return job.once("number", lambda: job.payload, timeout=600)

    def echo(event: Any) -> None:
        event.ack()
        theirs.sendall(theirs.recv(1))

    stream = client.stream("events", codec=ponos.json)
    with pool.work({"report": report}), stream.serve("group", echo):
        tasks = [pool.enqueue("report", number, retries=0) for number in range(HANDLER_COUNT)]
        stream.publish("ping", None)
        assert [task.result() for task in tasks] == [*range(HANDLER_COUNT)]
        assert asyncio._get_running_loop() is None
        ours.sendall(b"x")
        assert ours.recv(1) == b"x"


def a_greenlet_is_a_branch() -> None:
    def order(job: Any) -> list[bool]:
        done = Event()
        grandchild = gevent.spawn(gevent.spawn, done.wait).get()
        while_it_runs = _is_alone(job._run)
        done.set()
        grandchild.join()
        return [while_it_runs, _is_alone(job._run)]

    with pool.work({"order": order}):
        assert pool.enqueue("order", None, retries=0).result() == [False, True]


def a_fork_leaves_waits_to_the_parent() -> None:
    task = pool.enqueue("later", 7, task_id="later")
    waiting = gevent.spawn(task.result)
    with pool.work({"report": lambda _: os.getpid()}):
        assert pool.enqueue("report", None).result() == os.getpid()
        if (child := os.fork()) == 0:
            own = ponos.sync.open(URL).pool("reports", codec=ponos.json, lease=60)
            with own.work({"later": lambda job: job.payload}):
                assert own.enqueue("report", None).result() == os.getppid()
                assert own.task("t.later").result() == 7
            os._exit(0)
        assert os.waitpid(child, 0)[1] == 0
    assert waiting.get() == 7


globals()[STORY]()

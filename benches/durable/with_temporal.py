"""Workflows of Temporal on its development server. See README.md."""

import asyncio
import time
from datetime import timedelta
from functools import partial
from uuid import uuid4

import measure
import servers
from temporalio import activity, workflow
from temporalio.client import Client
from temporalio.worker import UnsandboxedWorkflowRunner, Worker

TIMEOUT = timedelta(minutes=1)


@activity.defn
async def step(count: int) -> int:
    return count + 1


@workflow.defn
class Steps:
    @workflow.run
    async def run(self) -> int:
        count = 0
        for _ in range(measure.STEPS):
            count = await workflow.execute_activity(step, count, start_to_close_timeout=TIMEOUT)
        return count


@workflow.defn
class Waits:
    def __init__(self) -> None:
        self.may_go = False

    @workflow.signal
    def go(self) -> None:
        self.may_go = True

    @workflow.run
    async def run(self) -> float:
        await workflow.wait_condition(lambda: self.may_go)
        return time.perf_counter()


async def signal(client: Client, queue: str) -> float:
    handle = await client.start_workflow(Waits.run, id=uuid4().hex, task_queue=queue)
    await asyncio.sleep(measure.PAUSE)
    sent = time.perf_counter()
    await handle.signal(Waits.go)
    return await handle.result() - sent


async def main(address: str, seconds: float) -> None:
    client = await Client.connect(address)
    # The sandbox costs time, and the others have none.
    worker = partial(Worker, client, workflows=[Steps, Waits], workflow_runner=UnsandboxedWorkflowRunner())

    async def run() -> int:
        return await client.execute_workflow(Steps.run, id=uuid4().hex, task_queue="cached")

    async with worker(task_queue="cached", activities=[step]):
        await measure.functions(run, seconds)
        await measure.signals("signal_lingering", partial(signal, client, "cached"), seconds)
    async with worker(task_queue="evicted", max_cached_workflows=0):
        await measure.signals("signal_suspended", partial(signal, client, "evicted"), seconds)


options = measure.parser().parse_args()
with servers.temporal() as server:
    asyncio.run(main(server, options.seconds))

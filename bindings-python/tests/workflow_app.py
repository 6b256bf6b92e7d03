"""The app of `test_workflows.py`, which child processes import too."""

import asyncio
from dataclasses import dataclass
from datetime import date
from typing import Any

import ponos
import ponos.sync

app = ponos.App("memory://", "p")

#: The pause of the tasks. A test would time out if a step had it too.
HOUR_SECONDS = 3_600
POLICY = {"retries": 5, "retry_after": 0.001, "retry_if": lambda error: error.status >= 500}
statuses_by_task: dict[str, list[int]] = {}


@dataclass
class Booking:
    day: date


class Refused(Exception):
    def __init__(self, *, status: int) -> None:
        super().__init__(f"status {status}")
        self.status = status


def charge(task_id: str) -> None:
    raise Refused(status=statuses_by_task.setdefault(task_id, [503, 402, 400]).pop(0))


@app.middleware.around_enqueue
def stamp(call: ponos.Enqueue) -> None:
    call.options["headers"] = {"by": call.method}


@app.task(retries=0, retry_after=HOUR_SECONDS)
async def awaited_payment(job: ponos.Job[Any]) -> Any:
    try:
        await job.once("charge", lambda: charge(job.id), **POLICY)
    except ponos.ConflictError as error:
        assert isinstance(error.__cause__, Refused)
        await job.sleep("nap", 0.001)
        return error.__cause__.status


@app.task(retries=0, retry_after=HOUR_SECONDS)
def blocking_payment(job: ponos.sync.Job[Any]) -> Any:
    try:
        job.once("charge", lambda: charge(job.id), **POLICY)
    except ponos.ConflictError as error:
        assert isinstance(error.__cause__, Refused)
        job.sleep("nap", 0.001)
        return error.__cause__.status


@app.task(retries=0, compensates=True)
async def awaited_trip(job: ponos.Job[Any]) -> None:
    async def book() -> None:
        first = await job.next_message("bookings", type=Booking)
        while booking := await job.next_message("bookings", type=Booking):
            job.answer_to("bookings", Booking(max(first.day, booking.day)))

    try:
        async with asyncio.TaskGroup() as group:
            group.create_task(book())
            group.create_task(job.wait("departure"))
    except Exception:
        await job.once("undo", lambda: f"{job.cancel_cause}, {job.header('by')}")
        raise


@app.task(retries=0, compensates=True)
def blocking_trip(job: ponos.sync.Job[Any]) -> None:
    try:
        first = job.next_message("bookings", type=Booking)
        while booking := job.next_message("bookings", type=Booking):
            job.answer_to("bookings", Booking(max(first.day, booking.day)))
    except ponos.ConflictError:
        job.once("undo", lambda: f"{job.cancel_cause}, {job.header('by')}")
        raise


@app.task("apologies.send")
def apologise(job: ponos.sync.Job[Any], booking: Booking) -> None:
    letter = job.dead_letter()
    app.open_sync().pool.task("t.customer").signal("apology", [letter.kind, booking.day.year])


@app.task(retries=2, retry_after_max=0.001, on_dead=apologise)
def confirm(booking: Booking) -> None:
    raise Refused(status=503)


@app.task
async def customer(job: ponos.Job[Any]) -> Any:
    return await job.wait("apology")


@app.task(retries=0)
async def misused(job: ponos.Job[Any]) -> None:
    await job.once("charge", lambda: None, **job.payload)

"""The stories of canvas_on_celery.py, with the equivalents that docs/reference/celery.md gives."""

import ponos.sync
from effects import note, notes, raised, value
from ponos_testing.waiting import HANG_SECONDS
from shop import add, app

jobs = app.ponos


@jobs.task(retries=0)
def resize(number: int) -> int:
    if number < 0:
        raise ValueError(number)
    return 10 * number


@jobs.task(retries=0)
def album(job: ponos.sync.Job, topic: str) -> list[int]:
    note(topic, job.results())
    return job.results()


def result_of(task_id):
    return jobs.open_sync().pool.task(task_id).result(timeout=HANG_SECONDS)


def story_chain():
    [result] = result_of(album.options(after=[resize.enqueue(1).id]).enqueue("chain").id)
    failed = resize.enqueue(-1)
    album.options(after=[failed.id]).enqueue("failed-chain")
    error = raised(result_of, failed.id)
    value(add.delay(0))
    return result, bool(error), notes("failed-chain")


def story_group():
    pool = jobs.open_sync().pool
    first, failed, last = pool.enqueue_many("resize", [resize.payload(n) for n in (1, -1, 2)]).tasks
    return result_of(first), bool(raised(result_of, failed)), result_of(last)


def story_chord():
    def run(numbers, topic):
        pool = jobs.open_sync().pool
        payloads = [resize.payload(n) for n in numbers]
        return pool.enqueue_batch_with(
            "resize", payloads, "album", album.payload(topic), then_needs_success=True
        )

    result = result_of(run((1, 2), "chord").last)
    for task_id in run((1, -1), "failed-chord").tasks:
        raised(result_of, task_id)
    value(add.delay(0))
    return result, notes("failed-chord")

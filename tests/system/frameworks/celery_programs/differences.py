"""Stories whose effects differ. The doc of each is the row of docs/reference/celery.md that says how."""

import shop
from celery import Celery, states
from effects import end, note, notes, raised, value, wait_for
from ponos_testing.waiting import until
from shop import add, record
from stories import barrier, busy_worker


def story_id_of_a_waiting_task():
    """a `task_id` whose task has not ended"""
    with busy_worker("twice-busy"):
        record.apply_async(["twice"], task_id="twice")
        record.apply_async(["twice"], task_id="twice")
    barrier()
    return len(notes("twice"))


def story_ignored_result():
    """the state of a task with `ignore_result`"""
    result = shop.unread.delay("unread")
    barrier()
    return shop.app.AsyncResult(result.id).state, len(notes("unread"))


def story_revoke_of_a_running_task():
    """`revoke()` of a task that runs, or is not added yet"""
    running = shop.hold_and_retry.delay("running")
    wait_for("running")
    running.revoke()
    shop.app.control.revoke("early")
    # Celery's worker learns of revokes in their order.
    last = add.apply_async([1], countdown=3600)
    last.revoke()
    until(lambda: last.state == states.REVOKED)
    record.apply_async(["early"], task_id="early")
    note("running-release")
    barrier()
    # Celery leaves it in the state RETRY for ever.
    if hasattr(shop.app, "ponos"):
        end(running)
    barrier()
    return len(notes("running")), len(notes("early"))


def story_large_values():
    """a payload or result over 1 MiB"""
    state, _ = end(shop.large.delay("large"))
    barrier()
    return raised(shop.echo.delay, "x" * 2**21), state, notes("large")[-1]


def story_queue_of_an_unused_task():
    """`send_task` of a task with a `queue`, before the program has used that task"""
    url = shop.app.conf.broker_url
    caller = Celery(broker=url, backend=url, set_as_current=False)
    caller.task(name="shop.anywhere", queue="mails", shared=False)(shop.queue_of)
    return value(shop.app.AsyncResult(caller.send_task("shop.anywhere").id))[0]


def story_unknown_task():
    """a task that no worker has"""
    result = shop.app.send_task("shop.misspelt")
    barrier()
    return result.state

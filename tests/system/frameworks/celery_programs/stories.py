"""Stories that have the same effects on both systems. The doc of each is the row of docs/reference/celery.md that it shows.

A worker runs one task at a time, so a task that has not run before a later one of its queue was held back.
"""

import asyncio
from contextlib import contextmanager
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from unittest import mock
from uuid import UUID, uuid4

import shop
from celery import Celery, Task, states
from celery.exceptions import TimeoutError
from celery.result import AsyncResult
from effects import end, note, notes, raised, value, wait_for
from ponos_testing.waiting import HANG_SECONDS, until
from shop import add, app, record


def barrier():
    value(add.delay(0))


@contextmanager
def busy_worker(topic):
    held = shop.hold.delay(topic)
    wait_for(topic)
    try:
        yield held
    finally:
        note(f"{topic}-release")


@contextmanager
def eager(*, propagates=False):
    app.conf.update(task_always_eager=True, task_eager_propagates=propagates)
    try:
        yield
    finally:
        app.conf.update(task_always_eager=False, task_eager_propagates=False)


def story_declarations():
    """`@app.task`, `@shared_task`, `app.register_task`"""
    names = [add.name, shop.echo.name, shop.shared.name, add.__name__, shop.shared.__doc__]
    results = [value(shop.shared.delay()), value(shop.double.delay(4)), add(1, 2), add.run(1, 2)]
    return names, results, isinstance(shop.shared, Task), "shop.shared" in app.tasks


def story_mocks():
    """`@app.task`, `@shared_task`, `app.register_task`"""
    calls = []
    for name in ("shop.add", "shop.shared"):
        with mock.patch(f"{name}.delay") as delay:
            app.tasks[name].delay(1)
        with mock.patch(name, autospec=True):
            calls.append(delay.call_count)
    return calls, value(shop.shared.delay())


def story_request():
    """`bind=True`, `self.request`, `current_task`"""
    result = shop.describe.apply_async([1], {"b": 2}, headers={"tenant": "acme"})
    seen = value(result)
    return seen.pop("id") == result.id, seen, shop.describe(1)


def story_ancestors():
    """`bind=True`, `self.request`, `current_task`"""
    shop.descend.apply_async(["ancestors", 2], task_id="first")
    with eager():
        shop.descend.apply_async(["eager-ancestors", 2], task_id="first")
    return wait_for("ancestors", 3), notes("eager-ancestors")


def story_pushed_request():
    """`bind=True`, `self.request`, `current_task`"""
    task = shop.count_retries
    task.push_request(retries=3, own="field")
    task.push_request(id="pushed")
    add.push_request(id="other")
    seen = [task(), task.run()]
    for each in (task, task, add):
        each.pop_request()
        seen.append([task(), add.request.id])
    return seen


def story_signatures():
    """`delay`, `apply_async`, `app.send_task`, `task.s(…)`"""
    calls = [add.s("b").clone(["a"]), add.s(1).clone(kwargs={"y": 2}), add.si(1).clone([2], countdown=0)]
    calls += [add.s(1).set(immutable=True).clone([2]), add.signature([1], {}, {"countdown": 0})]
    return [(value(each.delay()), each.options) for each in calls], add.s(1).set(task_id="own").apply().id


def story_calls():
    """`delay`, `apply_async`, `app.send_task`, `task.s(…)`"""
    results = [add.delay(1, y=2), add.apply_async((1,), {"y": 3}), app.send_task("shop.add", [1, 4])]
    results += [add.s("b").delay("a"), add.si(1, 5).delay(9), add.s(1).set(countdown=0).apply_async()]
    return [value(each) for each in results], raised(add.delay), raised(add.delay, 1, z=2)


def story_calls_from_a_task_and_an_event_loop():
    """`delay`, `apply_async`, `app.send_task`, `task.s(…)`"""

    async def view():
        return add.delay(1, 1)

    shop.outer.delay("outer")
    return wait_for("outer"), value(asyncio.run(view()))


def story_values():
    """arguments and results as JSON"""
    moment = datetime(2026, 1, 2, 3, 4, 5, 6)
    given = [(1, 2), {1: None}, "é\n", 2**70, float("inf"), b"text", b"\xff", Decimal("1.10"), UUID(int=7)]
    given += [moment, moment.replace(tzinfo=UTC), date(2026, 1, 2), time(3, 4)]
    returned = repr(value(record.delay("values", given)))
    return notes("values"), returned, raised(record.delay, "values", {1}), end(shop.returns_a_set.delay())


def story_ids():
    """`result.id`, `task_id`"""
    made = add.delay(1).id
    own = str(uuid4())
    first = value(record.apply_async(["ids", 1], task_id=own))
    record.apply_async(["ids", 2], task_id=own)
    return str(UUID(made)) == made, first, wait_for("ids", 2)


def story_delays():
    """`countdown`, `eta`"""
    now = datetime.now(UTC)
    hour = timedelta(hours=1)
    # In the app's zone, this time would have passed.
    for options in ({"countdown": 3600}, {"eta": now + hour}, {"eta": now.replace(tzinfo=None) + hour}):
        waiting = record.apply_async(["too-early"], **options)
    due = [
        add.apply_async([1], **each) for each in ({"countdown": 0.1}, {"countdown": -1}, {"eta": now - hour})
    ]
    return [value(each) for each in due], waiting.state, notes("too-early")


def story_expiry():
    """`expires`"""
    late = record.apply_async(["expired"], expires=datetime.now(UTC) - timedelta(hours=1))
    retried = shop.insist.apply_async(["expired-retry", 1], {"countdown": 4}, expires=2)
    return end(late), value(add.apply_async([1], expires=3600)), notes("expired"), end(retried)


def story_failure():
    """a task that raises"""
    result = shop.fail.delay("failure")
    ended = end(result)
    barrier()
    error = result.get(propagate=False)
    facts = [result.failed(), result.successful(), isinstance(error, shop.OutOfStock), error.args]
    return ended, facts, raised(result.get), "in fail" in result.traceback, notes("failure")


def story_retry():
    """`self.retry`, `max_retries`, `default_retry_delay`"""
    seen = []
    cases = [(2, {}), (9, {}), (9, {"with_error": False}), (9, {"max_retries": 1}), (5, {"max_retries": 5})]
    for number, (failures, options) in enumerate(cases):
        result = shop.insist.delay(f"retry-{number}", failures, **options)
        seen.append([end(result), [each.replace(result.id, "id") for each in notes(f"retry-{number}")]])
    return seen, raised(shop.insist, "direct", 1), raised(shop.insist, "direct", 1, with_error=False)


def story_retry_waits_by_default():
    """`self.retry`, `max_retries`, `default_retry_delay`"""
    result = shop.retry_later.delay()
    until(lambda: result.state == states.RETRY)
    barrier()
    return notes("later"), repr(result.result), result.ready()


def story_retry_with_other_arguments():
    """`self.retry`, `max_retries`, `default_retry_delay`"""
    return end(shop.count_down.delay(6)), notes("count_down")


def story_retry_passes_apply_async():
    """`self.retry`, `max_retries`, `default_retry_delay`"""
    return value(shop.stamped.delay()), notes("stamping")


def story_retry_takes_the_request_as_it_is():
    """`self.retry`, `max_retries`, `default_retry_delay`"""
    return value(shop.changing.apply_async([[]], headers={"tenant": "first"}))


def story_autoretry():
    """`autoretry_for`, `dont_autoretry_for`, `retry_kwargs`"""
    seen = [(end(shop.automatic.delay(each, each)), len(notes(each))) for each in ("key", "index", "value")]
    return seen, end(shop.lucky.delay("lucky")), len(notes("lucky"))


def story_backoff():
    """`retry_backoff`, `retry_backoff_max`, `retry_jitter`"""
    return end(shop.backing_off.apply()), notes("shop.backing_off")


def story_hooks():
    """`base`, with `before_start`, `on_success`, `on_retry`, `on_failure` and `after_return`"""
    ends = {
        each: end(shop.hooked.delay(f"hooks-{each}", each))
        for each in ("well", "fail", "set", "spoil the hook")
    }
    barrier()
    return [(ended, notes(f"hooks-{each}")) for each, ended in ends.items()]


def story_hooks_follow_the_stored_outcome():
    """`base`, with `before_start`, `on_success`, `on_retry`, `on_failure` and `after_return`"""
    seen = []
    for fails in (False, True):
        topic = f"watched-{fails}"
        result = shop.watched.delay(topic, fails)
        try:
            until(lambda topic=topic: "after_return" in str(notes(topic)))
            seen += [notes(topic), result.state]
        finally:
            note(f"{topic}-release")
        barrier()
        seen.append(end(result))
    return seen


def story_result_as_a_result():
    """`AsyncResult`, with `get`, `state`, `ready` and `forget`; `track_started`"""
    return end(shop.delegate.delay())


def story_callback_of_get():
    """`AsyncResult`, with `get`, `state`, `ready` and `forget`; `track_started`"""
    seen = []
    for result in (add.apply_async([1], task_id="called-back"), add.apply([2])):
        result.get(timeout=HANG_SECONDS, callback=lambda *given: seen.append(given))
    return seen


def story_results():
    """`AsyncResult`, with `get`, `state`, `ready` and `forget`; `track_started`"""
    with busy_worker("results") as held:
        waiting = add.delay(1, 2)
        seen = [held.state, waiting.state, waiting.ready(), AsyncResult(str(uuid4())).state]
        try:
            waiting.get(timeout=0.05)
        except TimeoutError:
            seen.append("timeout")
    seen += [value(AsyncResult(waiting.id)), end(app.AsyncResult(held.id)), waiting.successful()]
    waiting.forget()
    return seen, AsyncResult(waiting.id).state


def story_own_state():
    """`self.update_state`, `Ignore`"""
    result = shop.progress.delay()
    until(lambda: result.state == "PROGRESS")
    seen = result.info
    note("progress-release")
    ignored = [shop.ignore.delay(state) for state in (None, "REFUSED")]
    barrier()
    return seen, end(result), [(each.state, each.info) for each in ignored]


def story_own_state_from_a_thread():
    """`self.update_state`, `Ignore`"""
    result = shop.progress_in_thread.delay()
    until(lambda: result.state in ("PROGRESS", states.FAILURE))
    seen = repr(result.info)
    note("thread-release")
    return seen, end(result)


def story_revoke():
    """`result.revoke()`, `app.control.revoke`"""
    with busy_worker("revoke"):
        results = [
            record.delay("revoked"),
            record.delay("revoked"),
            record.apply_async(["revoked"], countdown=3600),
        ]
        results[0].revoke()
        app.control.revoke([each.id for each in results[1:]])
        ends = [end(each) for each in results]
    done = add.delay(1)
    value(done)
    return ends, raised(results[0].get), notes("revoked"), raised(done.revoke)


def story_terminate():
    """`result.revoke(terminate=True)`"""
    result = shop.hold.delay("terminate")
    wait_for("terminate")
    result.revoke(terminate=True)
    barrier()
    return end(result), notes("terminate")


def story_time_limit():
    """`time_limit`; a task whose process dies"""
    results = [shop.endless.delay(), shop.hold.apply_async(["limit"], time_limit=0.5), shop.crash.delay()]
    ends = [end(each)[0] for each in results]
    barrier()
    return ends, notes("crash")


def story_queues():
    """`queue`, `task_routes`"""
    unserved = record.apply_async(["unserved"], queue="nobody")
    results = [shop.anywhere.delay(), shop.anywhere.apply_async(queue="mails"), shop.declared.delay()]
    results += [shop.routed_by_setting.delay(), shop.routed_by_setting.apply_async(queue="celery")]
    places = [value(each) for each in results]
    return [(queue, worker == places[0][1]) for queue, worker in places], unserved.state, notes("unserved")


class Router:
    def route_for_task(self, name, args, kwargs):
        return {"queue": "images"}


def routed(settings, **options):
    """The queue of a call by an app with these settings, or the name of its exception."""
    caller = Celery(broker=app.conf.broker_url, backend=app.conf.result_backend, set_as_current=False)
    caller.conf.update(settings)
    sent = []
    error = raised(lambda: sent.append(caller.send_task("shop.anywhere", **options)))
    return error or value(app.AsyncResult(sent[0].id))[0]


def story_routers():
    """`queue`, `task_routes`"""
    routes = [{"shop.anywher?": "mails"}, {"sho?.any*": "mails"}, [Router()], ["stories.Router"]]
    routes += [[{"shop.anywhere": {}}, {"*": "mails"}], [lambda *_, **__: None, {"*": "mails"}]]
    return [routed({"task_routes": each}) for each in routes]


def story_declared_queue():
    """`queue`, `task_routes`"""
    results = [shop.declared.apply_async(queue=None), app.send_task(shop.declared.name)]
    return [value(each)[0] for each in results]


def story_missing_queues():
    """`task_create_missing_queues`"""
    strict = {"task_create_missing_queues": False}
    return routed(strict), routed(strict, queue="mails"), routed(strict | {"task_routes": {"*": "mails"}})


def story_beat():
    """`beat_schedule`, `add_periodic_task`, `crontab`, `timezone`"""
    runs = wait_for("beat", 2)[:2] + wait_for("periodic", 2)[:2]
    return len({UUID(each.strip("'")) for each in runs})


def story_eager():
    """`task_always_eager`, `task_eager_propagates`, `task.apply`"""
    with eager():
        seen = [end(record.delay("eager", (1, date(2026, 1, 2)))), end(shop.fail.delay("eager"))]
        seen += [end(shop.insist.delay("eager-retry", 2)), end(shop.hooked.delay("eager-hooks", "fail"))]
        seen += [value(shop.describe.apply_async([1], task_id="own", countdown=3600)), raised(add.delay, {1})]
    with eager(propagates=True):
        seen += [raised(shop.fail.delay, "eager"), raised(shop.hooked.delay, "eager-hooks", "fail")]
    seen += [raised(shop.fail.apply(["eager"]).get), shop.ignore.apply([None]).state]
    return seen, notes("eager"), len(notes("eager-retry")), notes("eager-hooks")

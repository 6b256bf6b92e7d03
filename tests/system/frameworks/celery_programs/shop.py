"""An app without Django, and the tasks of the stories."""

import os
import signal
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

from celery import Celery, Task, current_task, shared_task
from celery.exceptions import Ignore, Retry
from celery.utils.log import get_task_logger
from effects import note, notes, wait_for


@shared_task(bind=True)
def shared(self):
    """It is declared before its app."""
    return self.name, self.app.main, self.marker


class Marked(Task):
    marker = "of the app"


app = Celery(
    "shop",
    broker=os.environ["BROKER_URL"],
    backend=os.environ["BROKER_URL"],
    include=["canvas"],
    task_cls=Marked,
)
app.conf.update(
    timezone="Asia/Tokyo",
    worker_concurrency=1,
    task_routes={"shop.routed_*": {"queue": "images"}},
    beat_schedule={"tick": {"task": "shop.tick", "schedule": timedelta(seconds=1), "args": ["beat"]}},
)
logger = get_task_logger(__name__)


class OutOfStock(Exception):
    pass


class Hooked(Task):
    def __call__(self, topic, *args):
        note(topic, ("call", self.request.retries))
        return super().__call__(topic, *args)

    def before_start(self, task_id, args, kwargs):
        note(args[0], "before_start")

    def on_success(self, retval, task_id, args, kwargs):
        note(args[0], ("on_success", retval))
        if retval == "spoil the hook":
            raise OutOfStock

    def on_retry(self, exc, task_id, args, kwargs, einfo):
        note(args[0], ("on_retry", exc))

    def on_failure(self, exc, task_id, args, kwargs, einfo):
        note(args[0], ("on_failure", type(exc).__name__, type(exc).__name__ in einfo.traceback))

    def after_return(self, status, retval, task_id, args, kwargs, einfo):
        note(args[0], ("after_return", status, einfo))


class Paused(Task):
    def retry(self, **options):
        note(self.name, options.get("countdown"))
        return super().retry(**options)


class Watching(Task):
    def look(self, hook, task_id, args):
        result = self.AsyncResult(task_id)
        note(args[0], (hook, result.state, repr(result.result), "OutOfStock" in (result.traceback or "")))

    def on_success(self, retval, task_id, args, kwargs):
        self.look("on_success", task_id, args)

    def on_retry(self, exc, task_id, args, kwargs, einfo):
        self.look("on_retry", task_id, args)

    def on_failure(self, exc, task_id, args, kwargs, einfo):
        self.look("on_failure", task_id, args)

    def after_return(self, status, retval, task_id, args, kwargs, einfo):
        self.look("after_return", task_id, args)
        wait_for(f"{args[0]}-release")


class Stamping(Task):
    def apply_async(self, args=None, kwargs=None, task_id=None, **options):
        note("stamping", (options.get("retries"), options.get("countdown")))
        options["headers"] = {**options.get("headers", {}), "stamp": len(notes("stamping"))}
        return super().apply_async(args, kwargs, task_id, **options)


class Doubler(Task):
    name = "double"

    def run(self, number):
        return 2 * number


@app.task
def add(x, y=0):
    logger.debug("adding")
    return x + y


@app.task(name="given.name")
def echo(value):
    return value


@app.task
def record(topic, value=None):
    note(topic, value)
    return value


@app.task(ignore_result=True)
def unread(topic):
    note(topic)
    return {"no JSON"}


@app.task
def returns_a_set():
    return {1}


@app.task(base=Hooked)
def large(topic):
    return "x" * 2**21


@app.task
def fail(topic):
    note(topic)
    raise OutOfStock("socks", 7)


@app.task(bind=True)
def describe(self, *args, **kwargs):
    request = self.request
    return {
        "id": request.id,
        "call": [list(request.args), request.kwargs, request.retries, request.called_directly],
        "eager": request.is_eager,
        "current": current_task.name,
        "tenant": (request.headers or {}).get("tenant"),
    }


@app.task(track_started=True)
def hold(topic):
    note(topic)
    wait_for(f"{topic}-release")
    return "released"


@app.task(bind=True)
def hold_and_retry(self, topic):
    note(topic)
    wait_for(f"{topic}-release")
    if not self.request.retries:
        raise self.retry(countdown=0)


@app.task(bind=True)
def progress(self):
    self.update_state(state="PROGRESS", meta={"done": 3})
    wait_for("progress-release")


@app.task(bind=True)
def ignore(self, state):
    if state:
        self.update_state(state=state, meta={"why": "no stock"})
    raise Ignore


@app.task(bind=True)
def insist(self, topic, failures, with_error=True, **options):
    note(topic, (self.request.retries, self.request.id))
    if self.request.retries < failures:
        error = OutOfStock(self.request.retries) if with_error else None
        raise self.retry(exc=error, **{"countdown": 0, **options})
    return "done"


@app.task(bind=True)
def retry_later(self):
    try:
        raise self.retry(exc=OutOfStock("later"))
    except Retry as retry:
        note("later", retry.when)
        raise


@app.task(bind=True)
def count_down(self, number, step=1):
    note("count_down", (number, step))
    if number > 0:
        raise self.retry(args=[number - step], kwargs={"step": step + 1}, countdown=0)


@app.task(autoretry_for=(LookupError,), dont_autoretry_for=(IndexError,), default_retry_delay=0)
def automatic(topic, error):
    note(topic)
    raise {"key": KeyError, "index": IndexError, "value": ValueError}[error]


@app.task(autoretry_for=(OutOfStock,), retry_kwargs={"max_retries": 5, "countdown": 0})
def lucky(topic):
    note(topic)
    if len(notes(topic)) < 6:
        raise OutOfStock
    return "done"


@app.task(
    base=Paused,
    autoretry_for=(OutOfStock,),
    max_retries=4,
    retry_backoff=3,
    retry_backoff_max=20,
    retry_jitter=False,
)
def backing_off():
    raise OutOfStock


@app.task(base=Hooked, bind=True, max_retries=1)
def hooked(self, topic, result):
    if result == "fail":
        raise self.retry(exc=OutOfStock("hooked"), countdown=0)
    return {1} if result == "set" else result


@app.task(base=Watching, bind=True)
def watched(self, topic, fails):
    if not self.request.retries:
        raise self.retry(exc=OutOfStock("first"), countdown=0, headers={"changed": True})
    if fails:
        raise OutOfStock("last")
    return "well"


@app.task(base=Stamping, bind=True)
def stamped(self):
    if self.request.retries < 2:
        raise self.retry(countdown=0)
    return self.request.headers["stamp"]


@app.task(bind=True, max_retries=9)
def changing(self, seen):
    request = self.request
    seen.append([request.retries, request.headers["tenant"]])
    if len(seen) == 1:
        request.headers["tenant"] = "changed"
        raise self.retry(countdown=0)
    if len(seen) == 2:
        request.retries += 3
        raise self.retry(countdown=0, headers={"tenant": "given"})
    if len(seen) == 3:
        raise self.retry(countdown=0)
    return seen


@app.task(bind=True)
def descend(self, topic, depth):
    note(
        topic, [self.request.get(name) for name in ("id", "root_id", "parent_id", "correlation_id", "group")]
    )
    if depth:
        descend.apply_async([topic, depth - 1], task_id=f"{topic}-{depth - 1}")


@app.task(bind=True)
def count_retries(self):
    return self.request.retries, self.request.id, self.request.get("own")


@app.task(bind=True)
def progress_in_thread(self):
    with ThreadPoolExecutor() as threads:
        threads.submit(self.update_state, self.request.id, "PROGRESS", {"done": 4}).result()
    wait_for("thread-release")


@app.task
def delegate():
    return add.apply_async([1], task_id="delegated")


@app.task(time_limit=0.5)
def endless():
    threading.Event().wait()


@app.task
def crash():
    note("crash")
    os.kill(os.getpid(), signal.SIGKILL)


@app.task
def outer(topic):
    record.delay(topic, "inner")


def queue_of(self):
    return self.request.delivery_info["routing_key"], os.getppid()


anywhere = app.task(bind=True, name="shop.anywhere")(queue_of)
routed_by_setting = app.task(bind=True, name="shop.routed_by_setting")(queue_of)
declared = app.task(bind=True, name="shop.declared", queue="mails")(queue_of)


@app.task(bind=True)
def tick(self, topic):
    note(topic, self.request.id)


@app.on_after_finalize.connect
def add_schedules(sender, **_):
    sender.add_periodic_task(1.0, tick.s("periodic"), name="periodic")


# This finalizes an app of Celery, so it comes last.
double = app.register_task(Doubler())

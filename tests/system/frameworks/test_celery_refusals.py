"""`ponos.celery` refuses what it lacks by name, with its equivalent."""

import importlib
import re
import subprocess
import sys
from functools import partial

import pytest
from celery_systems import CELERY
from ponos.celery import Celery, Task, chain, chord, group, shared_task
from ponos.celery.exceptions import ImproperlyConfigured, Reject, Unsupported
from ponos.celery.handler import run
from ponos.celery.schedules import crontab, solar
from ponos.celery.worker import PLAN
from ponos_testing.waiting import HANG_SECONDS, until

pytestmark = pytest.mark.tier("ci")


@pytest.fixture
def app():
    app = Celery("refusals", broker="memory://")
    yield app
    app.ponos.close_sync()


def nothing():
    pass


OPTIONS = [
    ("soft_time_limit", 5, "time_limit"),
    ("rate_limit", "10/s", "limit_kind"),
    ("priority", 0, "higher ones start first"),
    ("acks_late", False, "runs again"),
    ("reject_on_worker_lost", True, "its own process"),
    ("serializer", "pickle", "JSON"),
]


@pytest.mark.parametrize(("option", "value", "advice"), OPTIONS)
def test_an_option_is_refused_wherever_it_is_given(app, option, value, advice):
    places = [
        lambda: app.task(**{option: value})(nothing),
        lambda: shared_task(**{option: value})(nothing),
        lambda: app.task(base=type("Base", (Task,), {option: value}))(nothing),
        lambda: app.task(nothing).apply_async(**{option: value}),
        lambda: app.task(nothing).apply(**{option: value}),
        lambda: app.task(nothing).retry(**{option: value}),
    ]
    for place in places:
        with pytest.raises(Unsupported, match=f"{option}.*{advice}"):
            place()
    assert list(app.tasks) == [f"{__name__}.nothing"]
    assert not app.ponos.open_sync().pool.find().tasks


@pytest.mark.parametrize("option", ["queue", "expires", "time_limit"])
def test_an_option_of_a_retry_is_refused_as_soon_as_it_is_known(app, option):
    with pytest.raises(Unsupported, match=f"retry with {option}.*new task"):
        app.task(autoretry_for=(OSError,), retry_kwargs={option: 1})(nothing)
    with pytest.raises(Unsupported, match=f"retry with {option}.*new task"):
        app.task(nothing).retry(**{option: 1})


class Moving(Task):
    def apply_async(self, *args, **options):
        return super().apply_async(*args, **options | {"queue": "other"})


class Holding(Task):
    def apply_async(self, *args, **options):
        pass


class Restating(Task):
    def on_success(self, *_):
        self.update_state(state="LATE")


class Repeating(Task):
    def on_success(self, *_):
        self.retry()


@pytest.mark.parametrize(
    ("base", "retries", "message"),
    [
        (Moving, True, "changes the queue of a retry"),
        (Holding, True, "holds back a retry"),
        (Restating, False, "update_state in a hook"),
        (Repeating, False, "retry of a task that has succeeded"),
    ],
)
def test_a_worker_refuses_what_the_pool_cannot_do_for_a_base(app, caplog, base, retries, message):
    task = app.task(lambda self: retries and self.retry(), name="based", base=base, bind=True)
    with app.ponos.open_sync().pool.work({"based": partial(run, task, "celery")}):
        app.send_task("based")
        until(lambda: message in caplog.text, "the refusal")


def test_a_worker_refuses_a_queue_that_may_not_be_created(app, monkeypatch):
    monkeypatch.setenv(PLAN, "")
    monkeypatch.delenv("DJANGO_SETTINGS_MODULE", raising=False)
    app.conf.task_create_missing_queues = False
    with pytest.raises(ImproperlyConfigured, match="queue=mails"):
        app.__ponos_worker__("refusals:app", ["mails"])


def test_an_unknown_setting_of_ponos_is_refused(app):
    with pytest.raises(ImproperlyConfigured, match="no setting ponos_grace"):
        app.conf.ponos_grace = 60


REGISTERS = """
from decimal import Decimal
from fractions import Fraction
from kombu.utils.json import register_type
from ponos.celery import Celery

register_type(Fraction, "fraction", str, Fraction)
app = Celery(broker="memory://")
app.send_task("any", [Decimal(1)])
try:
    app.send_task("any", [Fraction(1)])
except Exception as error:
    print(repr(error))
"""


def test_a_type_that_is_registered_with_kombu_is_refused(tmp_path):
    assert re.match(
        "Unsupported.*register_type.*Fraction", CELERY.run(tmp_path, "memory://", "-c", REGISTERS)
    )


CALLS = [
    (lambda task: chain(task.s()), "chain: .*after"),
    (lambda task: task.s() | task.s(), "chain: .*workflow"),
    (lambda task: group(task.s()), "group: .*enqueue_many"),
    (lambda task: chord([task.s()]), "chord: .*then_needs_success"),
    (lambda task: task.apply_async(link=task.s()), "link: .*after"),
    (lambda task: task.s().on_error(task.s()), "on_error: .*workflow"),
    (lambda task: task.chunks([], 2), "chunks: .*enqueue_many"),
    (lambda task: task.apply_async(routing_key="a"), "routing_key: give a queue"),
    (
        lambda task: (
            task.app.task(lambda: task.app.tasks["eta"].request.get("eta"), name="eta").apply().get()
        ),
        "request.eta: .*headers",
    ),
    (lambda task: task.app.send_task("any", [task.s()]), "signature as an argument.*send_task"),
    (lambda task: task.apply().get(on_message=print), "on_message: .*state"),
    (lambda task: task.update_state("other", "PROGRESS"), "update_state of another task"),
    (lambda task: task.app.control.inspect(), "control.inspect: .*dashboard"),
    (lambda task: task.app.worker_main(), "worker_main: .*ponos worker"),
    (lambda task: task.AsyncResult("a").get(), "result_backend"),
    (lambda task: task.AsyncResult("a").children, "AsyncResult.children"),
    (lambda _: Reject(), "Reject: .*retry"),
    (lambda _: solar("sunset", 0, 0), "solar: .*not_before"),
    (lambda _: crontab(day_of_week=1, day_of_month="1-7"), "mon#1"),
    (lambda _: importlib.import_module("ponos.celery.signals").task_prerun, "task_prerun: .*middleware"),
]


@pytest.mark.parametrize(("call", "message"), CALLS, ids=[message for _, message in CALLS])
def test_a_call_is_refused(app, call, message):
    with pytest.raises(Unsupported, match=message):
        call(app.task(nothing))


@pytest.mark.parametrize(
    ("key", "value"),
    [
        ("CELERY_TASK_SOFT_TIME_LIMIT", 5),
        ("CELERYD_TASK_SOFT_TIME_LIMIT", 5),
        ("CELERY_TASK_SERIALIZER", "pickle"),
        ("CELERY_TASK_ANNOTATIONS", {"*": {"rate_limit": "1/s"}}),
        ("CELERY_RESULT_BACKEND", "django-db"),
        ("CELERY_BEAT_SCHEDULER", "django_celery_beat.schedulers:DatabaseScheduler"),
        ("CELERY_BROKER_TRANSPORT_OPTIONS", {"global_keyprefix": "shop"}),
        ("CELERY_BROKER_PASSWORD", "secret"),
        ("CELERY_WORKER_POOL", "gevent"),
    ],
)
def test_a_setting_is_refused_when_the_settings_are_read(key, value):
    app = Celery(set_as_current=False)
    app.config_from_object({key: value}, namespace="CELERY")
    with pytest.raises(Unsupported, match=key) as refusal:
        app.send_task("any")
    assert "secret" not in str(refusal.value)


def test_settings_that_change_no_outcome_are_accepted(app):
    app.conf.update(task_serializer="json", accept_content=["json"], task_acks_late=True, own_setting=1)
    app.conf.update(worker_prefetch_multiplier=1, broker_transport_options={"visibility_timeout": 9})
    assert app.task(nothing).delay().state == "PENDING"


@pytest.mark.parametrize("broker", [None, "amqp://127.0.0.1"])
def test_a_broker_that_is_no_engine_is_refused(broker, monkeypatch):
    monkeypatch.delenv("PONOS_URL", raising=False)
    with pytest.raises(ImproperlyConfigured, match="redis://"):
        Celery(broker=broker, set_as_current=False).send_task("any")


def test_a_task_with_the_id_of_a_waiting_one_is_reported(app, caplog):
    for _ in range(2):
        app.send_task("any", task_id="twice")
    assert caplog.text.count("task_id=twice") == 1


def test_middleware_gives_a_priority(app):
    @app.ponos.middleware.around_enqueue
    def urgent(call):
        call.options["priority"] = 9
        yield

    app.send_task("any")
    assert [each.priority for each in app.ponos.open_sync().pool.find().tasks] == [9]


def test_only_an_app_of_celery_takes_queues(tmp_path):
    (tmp_path / "plain.py").write_text("import ponos\napp = ponos.App('memory://', 'plain')\n")
    command = [sys.executable, "-m", "ponos", "worker", "plain:app", "--queue=images"]
    ended = subprocess.run(
        command, cwd=tmp_path, capture_output=True, text=True, timeout=HANG_SECONDS, check=False
    )
    assert (ended.returncode, "has no queues" in ended.stderr) == (2, True)

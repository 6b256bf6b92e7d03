"""`ponos.celery` refuses what it lacks by name, with its equivalent."""

import importlib
import subprocess
import sys

import pytest
from ponos.celery import Celery, Task, chain, chord, group, shared_task
from ponos.celery.exceptions import ImproperlyConfigured, Reject, Unsupported
from ponos.celery.schedules import crontab, solar
from ponos_testing.waiting import HANG_SECONDS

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


CALLS = [
    (lambda task: chain(task.s()), "chain: .*after"),
    (lambda task: task.s() | task.s(), "chain: .*workflow"),
    (lambda task: group(task.s()), "group: .*enqueue_many"),
    (lambda task: chord([task.s()]), "chord: .*then_needs_success"),
    (lambda task: task.apply_async(link=task.s()), "link: .*after"),
    (lambda task: task.s().on_error(task.s()), "on_error: .*workflow"),
    (lambda task: task.chunks([], 2), "chunks: .*enqueue_many"),
    (lambda task: task.apply_async(routing_key="a"), "routing_key: give a queue"),
    (lambda task: task.request.root_id, "root_id: .*headers"),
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

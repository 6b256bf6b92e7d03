"""The error of a newcomer's mistake says what to write."""

import ponos
import pytest
from ponos_testing.waiting import HANG_SECONDS


@pytest.fixture
def app(url):
    app = ponos.App(url, "p", codec=ponos.json)
    yield app
    app.close_sync()


def test_a_function_without_annotations_is_enqueued(app):
    @app.task
    def welcome(user_id): ...

    @app.task
    def mail(to, subject="Hi"): ...

    with pytest.raises(AttributeError, match=r"def welcome\(user_id: str\)"):
        welcome.enqueue(7)
    with pytest.raises(AttributeError, match=r"def mail\(to: str\)"):
        mail.options(retries=1)


def test_a_typed_task_is_signalled(app):
    @app.task
    def order(number: int): ...

    with pytest.raises(AttributeError, match=r"write `\.task\.signal`"):
        order.enqueue(7).signal("paid", True)


def test_a_task_is_named_by_its_own_id(app):
    pool = app.open_sync().pool
    task = pool.enqueue("order", 7, task_id="order-7")
    with pytest.raises(ponos.InvalidError, match=f'that is "{task.id}"'):
        pool.task("order-7")


def test_a_test_in_memory_enqueues_in_a_transaction(app):
    with pytest.raises(ponos.InvalidError, match=r"in a test, open postgres://.*clock=test"):
        app.open_sync().pool.enqueue_statement("invoice", 7)


def test_a_failed_child_names_the_call_that_the_program_has_made(app):
    @app.task(retries=0)
    def child(number: int):
        raise ValueError(number)

    @app.task
    def parent(job):
        with pytest.raises(ponos.ConflictError) as failure:
            child.call(job, "child", 7)
        return failure.value.operation

    pool = app.open_sync().pool
    with pool.work(app.handlers):
        assert pool.enqueue("parent", None, retries=0).result(timeout=HANG_SECONDS) == "job.call"

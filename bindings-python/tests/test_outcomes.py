"""What becomes of a task of an app at the end of its function."""

from contextlib import suppress
from fractions import Fraction
from ipaddress import IPv4Address
from pathlib import Path
from zoneinfo import ZoneInfo

import ponos
import pytest


@pytest.fixture
def app():
    return ponos.App("memory://", "outcomes", codec=ponos.json)


def ended(run, app, add):
    async def story():
        async with app.work():
            task = await add()
            with suppress(ponos.PonosError):
                await task.result()
            return await task.info()

    return run(story())


@pytest.mark.parametrize(("error", "failures"), [(ConnectionError, 3), (ValueError, 1)])
@pytest.mark.parametrize("is_async", [False, True])
def test_only_an_error_that_retry_if_accepts_is_retried(run, app, error, failures, is_async):
    def fails() -> None:
        raise error("no")

    async def fails_on_loop() -> None:
        fails()

    declare = app.task(retries=2, retry_after=0.001, retry_if=lambda error: isinstance(error, OSError))
    info = ended(run, app, declare(fails_on_loop if is_async else fails).enqueue)
    assert (info.state, info.starts) == ("dead", failures)
    assert info.error.startswith(f"{error.__name__}: no")


def test_a_wrong_retry_if_is_refused_when_it_is_declared(app):
    with pytest.raises(TypeError, match="isinstance"):
        app.task(retry_if=OSError)(lambda job: None)
    with pytest.raises(ponos.InvalidError, match="give retry_if to its steps"):
        app.task(workflow=True, retry_if=bool)(lambda job: None)


@pytest.mark.parametrize("result", [object(), "x" * 2**21], ids=["no JSON", "too large"])
@pytest.mark.parametrize(("keep_result", "state"), [(False, "done"), (True, "dead")])
def test_only_a_result_that_is_kept_can_fail_its_task(run, app, result, keep_result, state):
    @app.task(keep_result=keep_result)
    def work():
        return result

    assert ended(run, app, work.enqueue).state == state


def test_types_that_are_made_from_their_text_arrive_as_given(run, app):
    given = (Path("a b/ü.txt"), IPv4Address("10.0.0.1"), ZoneInfo("UTC"), Fraction(1, 3))
    seen = []

    @app.task
    def work(path: Path, host: IPv4Address, zone: ZoneInfo, share: Fraction) -> None:
        seen.append((path, host, zone, share))

    ended(run, app, lambda: work.enqueue(*given))
    assert seen == [given]


def test_a_function_with_only_keywords_is_a_task(run, app):
    seen = []

    @app.task
    def work(**kwargs):
        seen.append(kwargs)

    ended(run, app, lambda: work.enqueue(a=1))
    assert seen == [{"a": 1}]


def test_a_path_without_its_annotation_is_refused(app):
    @app.task
    def work(name: str, extras: dict) -> None: ...

    for arguments in [(Path("a"), {}), ("a", {"file": Path("a")})]:
        with pytest.raises(TypeError, match="Path"):
            work.payload(*arguments)


def test_a_keyword_with_the_name_of_the_starred_parameter_is_refused(app):
    @app.task
    def work(number: int, *args, **kwargs): ...

    with pytest.raises(TypeError, match="rename that parameter"):
        work.payload(1, 2, args="ab")


def test_the_result_of_a_run_that_is_postponed_cannot_fail_its_task(run, app):
    runs = []

    @app.task
    def work(job: ponos.sync.Job, number: int):
        runs.append(job.id)
        if len(runs) == 1:
            job.postpone(0.001)
            return object()

    assert ended(run, app, lambda: work.enqueue(1)).state == "done"

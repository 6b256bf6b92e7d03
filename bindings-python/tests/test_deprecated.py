"""Names of earlier releases do what their successors do, and warn at the line that uses them."""

import dataclasses
import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

import ponos
import ponos.sync
import pytest


@contextmanager
def warns(text: str) -> Iterator[None]:
    with pytest.warns(DeprecationWarning, match=text) as caught:
        yield
    assert [warning.filename for warning in caught] == [__file__]


def test_watch_takes_start_and_gives_a_watch(run: Callable[..., Any], url: str) -> None:
    async def story() -> None:
        async with ponos.open(url) as client:
            prices = await client.map("prices")
            await prices.set("btc", b"1")
            with warns("start is deprecated: use from_"):
                changes = prices.watch(start="snapshot")
            with changes:
                assert isinstance(changes, ponos.Watch)
                assert (await anext(changes)).key == "btc"

    run(story())


def test_disband_warns(run: Callable[..., Any], url: str) -> None:
    async def story() -> None:
        async with ponos.open(url) as client:
            with warns("disband is deprecated: use delete_group"):
                assert await (await client.stream("s")).disband("g") is False

    run(story())
    with ponos.sync.open(url) as client, warns("use delete_group"):
        assert client.stream("s").disband("g") is False


def test_a_status_is_read_as_a_tuple_and_as_a_dataclass() -> None:
    status = ponos.Status("stale", 7.0)
    with warns("unpacking"):
        state, since = status
    with warns("indexing"):
        assert (state, since, status[-1]) == ("stale", 7.0, 7.0)
    with warns("use to_dict"):
        assert status._asdict() == status.to_dict() == dataclasses.asdict(status)
    with warns("use dataclasses.replace"):
        assert status._replace(since=8.0) == dataclasses.replace(status, since=8.0) != status
    assert len(status) == 2 and status == ("stale", 7.0) and status != ("live", None)
    assert len({status, ponos.Status("stale", 7.0), ("stale", 7.0)}) == 1


def test_a_star_import_has_old_names_and_all_records_and_does_not_warn() -> None:
    names: dict[str, object] = {}
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        exec("from ponos import *", names)  # noqa: S102
    assert (names["raw"], names["Watch"]) == (ponos.bytes, ponos.Watcher)
    assert set(ponos.records.__all__) <= set(names)

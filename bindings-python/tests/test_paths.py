"""Generated code keeps the module paths that releases had."""

import inspect
import pickle
import re
import typing

import ponos
import ponos.sync
import pytest

#: A name of each module that both forms had.
BOTH = {"calls": "Pool", "client": "Step", "feed": "Feed", "feeds": "Sink", "functions": "open", "map": "Map"}
RELEASED = {
    f"{package}.{module}": name for package in ("ponos", "ponos.sync") for module, name in BOTH.items()
}
RELEASED |= {"ponos.errors": "InvalidError", "ponos.records": "Gap", "ponos.starts": "Behind"}


def test_a_released_path_is_imported_and_is_the_module_of_its_names(python):
    lines = [
        f"from {path} import {name}; print({name}.__module__)" for path, name in reversed(RELEASED.items())
    ]
    done = python(
        "\n".join(["from ponos.sync.delivery import Delivery", "import ponos.sync.runtime", *lines])
    )
    assert (done.stdout.split(), done.stderr) == ([*reversed(RELEASED)], "")


def test_every_public_class_is_pickled_by_a_public_path():
    for package in (ponos, ponos.sync):
        for each in filter(inspect.isclass, (getattr(package, name) for name in package.__all__)):
            assert b"_generated" not in pickle.dumps(each)
            assert pickle.loads(pickle.dumps(each)) is each


def test_messages_name_public_classes():
    with ponos.sync.open("memory://paths") as client, client.map("m") as prices:
        assert repr(client) == "<ponos.sync.Client of memory>"
        assert repr(client.pool("p")) == "<ponos.sync.Pool 'p'>"
        with pytest.raises(TypeError, match=r"^Map\.set\(\) got an unexpected keyword"):
            prices.set("a", b"", tll=1)


def test_the_types_and_the_source_of_a_class_are_found():
    assert typing.get_type_hints(ponos.StreamInfo)["groups"] == list[ponos.GroupInfo]
    assert inspect.getsource(ponos.sync.Map).startswith("class Map(")


def test_the_blocking_form_does_not_speak_of_an_event_loop():
    for module in (ponos.sync.calls, ponos.sync.feed, ponos.sync.functions):
        assert (
            re.findall(r".*\b(?:async|await|awaited|asyncio|event loops?)\b.*", inspect.getsource(module))
            == []
        )

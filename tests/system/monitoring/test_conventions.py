"""The same story makes the same spans in Python, Node and Go. Each case has a pool or a stream of its name."""

import json
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from ponos_testing.workers import worker_command
from test_traces import node_command

HERE = Path(__file__).parent
GIVEN = "b7ad6b7169203331"

Span = dict[str, Any]

#: The `error.type` of the handlers that raise, and that run out of time.
OWN_ERRORS = {
    "python": {"given": "TimeoutError", "late": "asyncio.exceptions.CancelledError"},
    "node": {"given": "RangeError", "late": "timeout"},
    "go": {"given": "*errors.errorString", "late": "context.deadlineExceededError"},
}

TASK = {"messaging.ponos.kind": "work"}
ATTEMPT = {**TASK, "messaging.ponos.attempt": 1}
TWO = {"messaging.batch.message_count": 2}
GROUP = {"messaging.consumer.group.name": "billing"}

#: For each case: the kind, links and attributes of its send span; the parents of its process spans, and their attributes.
CASES: dict[str, tuple[str, list[str], Span, list[str], Span]] = {
    "plain": ("producer", [], TASK, ["send"], ATTEMPT),
    "given": ("client", [GIVEN], TASK, [GIVEN], ATTEMPT),
    "many": ("client", [GIVEN], TASK | TWO, [GIVEN, GIVEN], ATTEMPT),
    "then": ("producer", [], TASK | TWO, ["send", "send", "send"], ATTEMPT),
    "sleeps": ("producer", [], TASK, ["send"], ATTEMPT),
    "late": ("producer", [], TASK, ["send"], ATTEMPT),
    "steps": ("producer", [], TASK, ["send"], ATTEMPT),
    "dead": ("producer", [], TASK, ["send"], ATTEMPT | {"error.type": "task_failed"}),
    "refused": ("producer", [], {"messaging.ponos.kind": "", "error.type": "invalid"}, [], {}),
    "served": ("client", [GIVEN], {}, [GIVEN], GROUP),
    "batch": ("producer", [GIVEN], TWO, [GIVEN, "send"], GROUP),
    "read": ("producer", [], {}, ["send"], {}),
    "unpublished": ("producer", [], {"error.type": "invalid"}, [], {}),
}


@pytest.fixture(scope="module", params=OWN_ERRORS)
def language(request: pytest.FixtureRequest) -> str:
    return request.param


@pytest.fixture(scope="module")
def spans(language: str, tmp_path_factory: pytest.TempPathFactory) -> list[Span]:
    command = ["go", "run", ".", "conventions"]
    if language == "python":
        command = worker_command("python", "conventions")
    if language == "node":
        command = node_command(tmp_path_factory.mktemp("node"), "conventions")
    printed = subprocess.check_output(command, cwd=HERE / "go", text=True, timeout=900)
    return [json.loads(line) for line in printed.splitlines()]


def named(spans: list[Span], name: str) -> list[Span]:
    return [span for span in spans if span["name"] == name]


def required(operation: str, case: str) -> Span:
    return {
        "messaging.system": "ponos",
        "messaging.operation.name": operation,
        "messaging.operation.type": operation,
        "messaging.destination.name": case,
    }


@pytest.mark.parametrize("case", CASES)
def test_a_send_span_has_its_kind_links_and_attributes(spans: list[Span], case: str) -> None:
    kind, links, attributes, _, _ = CASES[case]
    [sent] = named(spans, f"send {case}")
    assert (sent["kind"], sent["links"]) == (kind, links)
    assert sent["attributes"] == required("send", case) | attributes
    assert sent["failed"] == ("error.type" in attributes)


@pytest.mark.parametrize("case", CASES)
def test_a_process_span_follows_the_context_of_its_message(
    language: str, spans: list[Span], case: str
) -> None:
    _, _, _, parents, attributes = CASES[case]
    [sent] = named(spans, f"send {case}")
    processed = named(spans, f"process {case}")
    assert [span["parent"].replace(sent["id"], "send") for span in processed] == parents
    if error := OWN_ERRORS[language].get(case):
        attributes = attributes | {"error.type": error}
    around = [span["id"] for span in named(spans, f"around {case}")]
    for span in processed:
        found = dict(span["attributes"])
        assert found.pop("messaging.message.id")
        assert found == required("process", case) | attributes
        assert (span["kind"], span["links"]) == ("consumer", [span["parent"], *around])
        assert span["failed"] == ("error.type" in attributes)


@pytest.mark.parametrize(("step", "has_failed"), [("reserve", False), ("charge", True)])
def test_a_step_has_a_span_within_that_of_its_handler(spans, step, has_failed):
    [handler], [span] = named(spans, "process steps"), named(spans, f"step {step}")
    assert (span["parent"], span["kind"], span["failed"]) == (handler["id"], "internal", has_failed)
    assert span["attributes"]["messaging.ponos.step"] == step


@pytest.mark.parametrize("processes", ["0", "1"])
def test_a_suspended_task_of_an_app_is_no_error(processes: str) -> None:
    command = [sys.executable, HERE / "suspended_app.py", processes]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as app:
        assert [app.stdout.readline(), app.stdout.readline()] == ["UNSET None\n"] * 2
        app.communicate(timeout=60)

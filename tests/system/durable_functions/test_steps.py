"""Wrong options and failing functions of `once` give the same errors in every language.

A task of the kind "step" calls `once` with the `name` and the `retries` of its payload. The function fails `failures`
times with the text `error`, and then returns `result`, or for null something that JSON cannot encode. The task returns
the number of calls, the outcome, and its text.
"""

import re

import ponos
import ponos.sync
import pytest
from ponos_testing.redis import running_redis
from ponos_testing.waiting import HANG_SECONDS
from ponos_testing.workers import LANGUAGES, PATIENT, ready, worker_command

pytestmark = pytest.mark.tier("ci")

DEFAULTS = {
    "name": "pay",
    "retries": None,
    "failures": 0,
    "error": "declined",
    "is_fenced": False,
    "result": "paid",
}

#: In the other languages, the compiler refuses the case.
UNTYPED = ["python", "node"]
BINDINGS = [*UNTYPED, "go", "kotlin"]
ALL = LANGUAGES

WRONG_RETRIES = (0, "invalid", r"job\.once.*(?i:retries)(=-1)? must be ")
CASES = {
    "success": (ALL, {}, (1, "value", "^paid$")),
    "an error without retries": (ALL, {"failures": 1}, (1, "own error", "^declined$")),
    "no retry": (ALL, {"retries": 0, "failures": 1}, (1, "conflict", '"pay" has failed with: .*declined')),
    "the last retry succeeds": (ALL, {"retries": 2, "failures": 2}, (3, "value", "^paid$")),
    "all retries fail": (
        ALL,
        {"retries": 2, "failures": 9},
        (3, "conflict", '"pay" has failed 3 times.*declined'),
    ),
    "an empty error": (
        ALL,
        {"retries": 1, "failures": 9, "error": ""},
        (2, "conflict", "has failed 2 times"),
    ),
    "a lost fence of other work": (
        ALL,
        {"retries": 1, "failures": 1, "is_fenced": True},
        (2, "value", "^paid$"),
    ),
    "retries without end": ([*UNTYPED, "go"], {"retries": 2**40, "failures": 1}, (2, "value", "^paid$")),
    "negative retries": (BINDINGS, {"retries": -1, "failures": 1}, WRONG_RETRIES),
    "retries as text": (UNTYPED, {"retries": "3", "failures": 1}, WRONG_RETRIES),
    "retries as a fraction": (UNTYPED, {"retries": 1.5, "failures": 1}, WRONG_RETRIES),
    "retries as a flag": (UNTYPED, {"retries": True, "failures": 1}, WRONG_RETRIES),
    "a name that is no text": (UNTYPED, {"name": 7}, (0, "invalid", r"job\.once.*name must be text")),
    "a long name": (ALL, {"name": "n" * 2_000}, (0, "invalid", r"job\.once.*the name ")),
    "a large result": (ALL, {"retries": 2, "result": "r" * 20_000}, (1, "invalid", '"pay" cannot be stored')),
    "a result that is no JSON": (
        BINDINGS,
        {"retries": 2, "result": None},
        (1, "invalid", '"pay" cannot be stored'),
    ),
}


@pytest.mark.parametrize("language", ALL)
def test_each_case_has_the_same_outcome_in_every_language(language):
    with (
        running_redis() as server,
        ready(worker_command(language, "durable"), f"{server.url}{PATIENT}&max_value=10000"),
        ponos.sync.open(server.url + PATIENT) as client,
    ):
        pool = client.pool("tables", codec=ponos.json)
        wrong = {}
        for title, (languages, payload, (calls, outcome, pattern)) in CASES.items():
            if language in languages:
                task = pool.enqueue("step", DEFAULTS | payload, retries=0, retry_after=0.001)
                seen = task.result(timeout=HANG_SECONDS)
                if seen[:2] != [str(calls), outcome] or not re.search(pattern, seen[2]):
                    wrong[title] = seen
        assert not wrong

"""A random durable function does what the same code would do in a process that never stops.

Each program runs undisturbed, and then suspended, drained, killed or cancelled, on an empty or a full worker.
Parallel outcomes may come in any order, but all runs of a task have to agree, and its effects have to follow
from that order. Only a step that was cut off may repeat, under the same token.

    PONOS_ORACLE_PROGRAMS       how many programs, in each language and on each engine
    PONOS_ORACLE_SEED           repeats programs and points, but not how tasks interleave
    PONOS_ORACLE_DISTURBANCES   how many of the 9 settings are drawn for a program; "all" is each at each point
    PONOS_ORACLE_ENGINES        some of sqlite,redis,postgres, for both languages
    PONOS_ORACLE_ONLY           the numbers of the programs to run, with commas
    PONOS_ORACLE_WITHOUT        shapes of `oracle/generator.py` to leave out, with commas
    PONOS_ORACLE_PATIENCE       after how many seconds without news the remaining tasks count as hung
    PONOS_ORACLE_NODE_MODULES   a folder with another build of the Node package; Python's goes by PYTHONPATH

With `-s`, pytest shows how many points were hit.
"""

import itertools
import os
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path

import pytest
from oracle.batch import Batch
from oracle.cases import SETTINGS, Case, cases_of
from oracle.generator import Generator
from oracle.report import described, summary
from oracle.verdict import differences
from ponos_testing.postgres import Postgres
from ponos_testing.redis import running_redis
from ponos_testing.workers import PATIENT

pytestmark = pytest.mark.tier("ci")


def listed(variable: str) -> list[str]:
    return os.environ.get(variable, "").replace(",", " ").split()


SEED = int(os.environ.get("PONOS_ORACLE_SEED", "1"))
PROGRAMS = int(os.environ.get("PONOS_ORACLE_PROGRAMS", "20"))
DISTURBANCES = os.environ.get("PONOS_ORACLE_DISTURBANCES", "3")
CHOSEN_PAIRS = list(itertools.product(["python", "node"], listed("PONOS_ORACLE_ENGINES")))

TASKS_PER_BATCH = 250
BATCHES_AT_ONCE = 6
FAILURES_SHOWN = 3


@contextmanager
def running_engine(engine: str) -> Iterator[Callable[[Path], str]]:
    """Gives the URL for the folder of a batch."""
    if engine == "sqlite":
        yield lambda folder: f"sqlite://{folder}/ponos.db?timeout=60s&sync=normal"
        return
    with {"redis": running_redis, "postgres": Postgres}[engine]() as server:
        yield lambda _: server.url + PATIENT


def drawn_cases(language: str) -> Iterator[Case]:
    without = frozenset(listed("PONOS_ORACLE_WITHOUT"))
    for number in listed("PONOS_ORACLE_ONLY") or range(PROGRAMS):
        program = Generator(language, SEED, int(number), without).program()
        yield from cases_of(program, SEED, None if DISTURBANCES == "all" else int(DISTURBANCES))


def in_batches(cases: list[Case]) -> Iterator[list[Case]]:
    for setting in SETTINGS:
        own = [case for case in cases if case.setting == setting]
        for at in range(0, len(own), TASKS_PER_BATCH):
            yield own[at : at + TASKS_PER_BATCH]


@pytest.mark.parametrize(("language", "engine"), CHOSEN_PAIRS or [("python", "sqlite"), ("node", "redis")])
def test_a_disturbed_function_does_what_an_undisturbed_one_does(language, engine, tmp_path):
    cases = list(drawn_cases(language))
    with running_engine(engine) as url_for, ThreadPoolExecutor(BATCHES_AT_ONCE) as threads:
        batches = []
        for number, own in enumerate(in_batches(cases)):
            folder = tmp_path / f"batch-{number}"
            batches.append(Batch(language, own, url_for(folder), folder))
        list(threads.map(Batch.run, batches))

    failures = [(case, found) for case in cases if (found := differences(case))]
    print(f"\n{language} on {engine}, seed {SEED}: {summary(cases, failures)}")
    if failures:
        texts = sorted((described(failure, SEED) for failure in failures), key=len)
        file = tmp_path / "failures.txt"
        file.write_text("\n\n".join(texts))
        pytest.fail("\n\n".join([*texts[:FAILURES_SHOWN], f"All {len(texts)} are in {file}"]), pytrace=False)

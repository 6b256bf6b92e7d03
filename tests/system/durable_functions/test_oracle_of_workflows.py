"""A random declared workflow has the effects of an undisturbed run, or it stops before another effect.

The programs have refusals, errors like those of real libraries, work between steps, and races beside parallel
compensations. Each gets a random edit of its code during a wait. It also runs undisturbed, suspended, drained,
killed or cancelled, or through an outage or lost writes of its Redis. Only these may stop: a task that has got
to a call which was edited without `is_new` or `rename`, and a program that decides by the duration of its work.

    PONOS_ORACLE_PROGRAMS       how many programs, in each language
    PONOS_ORACLE_SEED           repeats programs, edits and points, but not how tasks interleave
    PONOS_ORACLE_DISTURBANCES   how many of the 7 settings a program gets beside its edit
    PONOS_ORACLE_SETTINGS       the only disturbances to run, with commas, such as "edited,lost writes"
    PONOS_ORACLE_LANGUAGES      some of python,node,go
    PONOS_ORACLE_ONLY           the numbers of the programs to run, with commas
    PONOS_ORACLE_PATIENCE       after how many seconds without news the remaining tasks count as hung

With `-s`, pytest shows how many tasks have stopped, and how many points were hit.
"""

import os
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from oracle.declared.batch import Batch
from oracle.declared.cases import EDITED, SETTINGS, Case, cases_of
from oracle.declared.edits import drawn_program
from oracle.declared.report import categories_of, described, summary
from oracle.declared.verdict import differences

pytestmark = pytest.mark.tier("long")


def listed(variable: str) -> list[str]:
    return [item for item in os.environ.get(variable, "").replace("\n", ",").split(",") if item]


SEED = int(os.environ.get("PONOS_ORACLE_SEED", "1"))
NUMBERS = listed("PONOS_ORACLE_ONLY") or range(int(os.environ.get("PONOS_ORACLE_PROGRAMS", "21")))
DISTURBANCES = int(os.environ.get("PONOS_ORACLE_DISTURBANCES", "1"))
CHOSEN_DISTURBANCES = listed("PONOS_ORACLE_SETTINGS") or [setting.disturbance for setting in SETTINGS]
LANGUAGES = listed("PONOS_ORACLE_LANGUAGES") or ["python", "node", "go"]

TASKS_PER_BATCH = 150
#: A batch mostly waits, so small ones all run together.
TASKS_AT_ONCE = 900
FAILURES_SHOWN = 3
#: How many programs also run without the declaration.
MAX_UNDECLARED = 300

#: The cases by language, and by whether they were declared.
Outcomes = dict[tuple[str, bool], list[Case]]


def drawn_cases(is_declared: bool) -> list[Case]:
    numbers = NUMBERS if is_declared else NUMBERS[:MAX_UNDECLARED]
    programs = (drawn_program(SEED, int(number)) for number in numbers)
    cases = [case for it in programs for case in cases_of(it, SEED, DISTURBANCES if is_declared else 0)]
    return [case for case in cases if case.setting.disturbance in CHOSEN_DISTURBANCES]


def batches_of(outcomes: Outcomes, folder: Path) -> list[Batch]:
    batches: list[Batch] = []
    for (language, is_declared), cases in outcomes.items():
        for setting in SETTINGS:
            own = [case for case in cases if case.setting == setting]
            for at in range(0, len(own), TASKS_PER_BATCH):
                part = own[at : at + TASKS_PER_BATCH]
                batches.append(Batch(language, part, folder / f"batch-{len(batches)}", is_declared))
    return batches


@pytest.fixture(scope="module")
def outcomes(tmp_path_factory) -> Outcomes:
    outcomes = {(language, it): drawn_cases(it) for language in LANGUAGES for it in (True, False)}
    batches = batches_of(outcomes, tmp_path_factory.mktemp("oracle"))
    with ThreadPoolExecutor(TASKS_AT_ONCE // max(len(batch.cases) for batch in batches)) as threads:
        list(threads.map(Batch.run, batches))
    return outcomes


@pytest.mark.parametrize("language", LANGUAGES)
def test_a_workflow_does_what_an_undisturbed_one_does_or_stops(language, outcomes, tmp_path):
    cases = outcomes[language, True]
    failures = [(case, found) for case in cases if (found := differences(case))]
    print(f"\n{language}, seed {SEED}: {summary(cases, failures)}")
    if failures:
        texts = sorted((described(failure, language, SEED) for failure in failures), key=len)
        file = tmp_path / "failures.txt"
        file.write_text("\n\n".join(texts))
        pytest.fail("\n\n".join([*texts[:FAILURES_SHOWN], f"All {len(texts)} are in {file}"]), pytrace=False)


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_oracle_notices_what_the_same_edits_do_without_the_declaration(language, outcomes):
    """Such a handler differs in other ways too, so only a wrong effect of an edited call counts."""
    cases = outcomes[language, False]
    harmed = []
    for case in cases:
        assert case.setting == EDITED
        edited = {f"0/{name}" for name in case.program.unguarded}
        found = [it for it in differences(case) if any(key in it.replace("'", " ").split() for key in edited)]
        if categories_of(found) & {"repeated effect", "other order", "other token"}:
            harmed.append((case, found))
    print(f"\n{language} without the declaration, seed {SEED}: {summary(cases, harmed)}")
    assert harmed

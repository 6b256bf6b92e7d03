"""The programs of earlier releases work on today's packages."""

import sys

import pytest
from ponos_testing.paths import INSTALLED
from ponos_testing.redis import running_redis
from released_programs import PROGRAMS, name_of, run_go, run_python


def run_today(program, url):
    if program.suffix == ".go":
        run_go(program, INSTALLED / "go", url, GOENV=str(INSTALLED / "go/goenv"))
    else:
        run_python(program, sys.executable, url)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("program", PROGRAMS, ids=name_of)
def test_on_redis(program):
    with running_redis() as server:
        run_today(program, server.patient_url)


@pytest.mark.parametrize("program", [each for each in PROGRAMS if each.suffix == ".py"], ids=name_of)
def test_on_sqlite(program, tmp_path):
    run_today(program, f"sqlite://{tmp_path}/ponos.db?timeout=60s")

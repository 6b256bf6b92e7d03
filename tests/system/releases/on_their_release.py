"""Each program passes on the packages of its own release. `make test-full` builds those into PONOS_RELEASED."""

import os
from pathlib import Path

import pytest
from ponos_testing.redis import running_redis
from released_programs import PROGRAMS, name_of, run_go, run_python

#: The first two releases have the same version, so their folders are named by their commits.
COMMITS = {"0.2.0": "65827566", "0.3.0": "0ab5575c", "0.4.0": "533c145e"}


@pytest.mark.parametrize("program", PROGRAMS, ids=name_of)
def test_a_program_passes_on_its_own_release(program):
    release = program.parent.name
    home = Path(os.environ["PONOS_RELEASED"]) / COMMITS.get(release, release)
    with running_redis() as server:
        if program.suffix == ".go":
            run_go(program, home / "go", server.patient_url)
        else:
            run_python(program, home / "bin/python", server.patient_url)

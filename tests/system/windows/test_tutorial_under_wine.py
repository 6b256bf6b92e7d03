"""The tutorial, with Python and Node for Windows. The shell, curl and Redis are those of Linux."""

import runpy

import pytest
from ponos_testing.paths import ROOT
from ponos_testing.ports import free_port
from ponos_testing.waiting import until_passes
from ponos_testing.web import request as fetch
from wine_place import WINE_PLACE

tutorial = runpy.run_path(ROOT / "tests/system/manual/test_tutorial.py")


@pytest.mark.parametrize(("language", "runtime"), [("Python", "python"), ("TypeScript", "node")])
def test_each_step_does_what_the_page_says(language, runtime, tmp_path, request):
    ports = {port: str(free_port()) for port in tutorial["PORTS"]}
    _, after_install = tutorial["page_in"](language, "Redis", ports).split("## 2. ")
    # The runner of `--test` opens its pipes before wine/pipes.cjs is loaded. A test file also runs without it.
    on_sqlite, on_redis = after_install.replace(" --test ", " ").split(tutorial["STOP_ALL"])
    reader = tutorial["Reader"](tmp_path)
    request.addfinalizer(reader.close)
    reader.preparation = f"export PONOS_URL=sqlite://signups.db PATH={WINE_PLACE / runtime}/bin:$PATH\n"
    for name in ("package.json", "node_modules"):
        (tmp_path / name).symlink_to(WINE_PLACE / "node" / name)

    reader.read(on_sqlite)
    assert "Ponos" in until_passes(lambda: fetch(f"http://127.0.0.1:{ports['7667']}"))
    for terminal in ("2", "3", "4"):
        reader.stop(terminal)
    assert reader.terminals["3"].returncode == 0, "Ctrl-C lets the worker close"
    reader.read(on_redis)
    assert reader.busy_terminals() == ["2", "3", "4"]

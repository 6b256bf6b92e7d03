"""Work is on time on each engine after the machine has slept, and after its clock was set back."""

import shutil
import sys
from pathlib import Path

import pytest
from ponos_testing.postgres import Postgres, own_folder
from ponos_testing.processes import run
from ponos_testing.redis import running_redis

HERE = Path(__file__).parent


@pytest.mark.parametrize("engine", ["memory", "sqlite", "postgres", "redis"])
def test_work_is_on_time(engine, endings, start, tmp_path, monkeypatch):
    folder = own_folder()
    endings.callback(shutil.rmtree, folder)
    offset = folder / "offset"
    offset.write_bytes(bytes(8))
    run(
        "cc",
        "-std=gnu23",
        "-shared",
        "-fPIC",
        f'-DOFFSET_FILE="{offset}"',
        "-o",
        folder / "clock.so",
        HERE / "clock.c",
    )
    monkeypatch.setenv("LD_PRELOAD", str(folder / "clock.so"))
    urls = {
        "memory": lambda: "memory://",
        "sqlite": lambda: f"sqlite:///{tmp_path}/ponos.db",
        "postgres": lambda: endings.enter_context(Postgres("fsync=off")).url,
        "redis": lambda: endings.enter_context(running_redis()).url,
    }
    worker = start([sys.executable, HERE / "sleeper.py", urls[engine](), offset])
    assert sorted(worker.wait_for("ran", 10)) == ["cron", "delay", "event", "sleep", *["tick"] * 6]
    assert float(worker.said("waited")[0]) > 1.9

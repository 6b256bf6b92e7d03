"""`ponos_worker --reload`. Django's own way runs the program in a thread, where a worker would get no signals."""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from django import conf
from django.apps import apps
from django.utils import autoreload

#: The exit code by which Django's reloader asks for a new process.
RELOAD = 3
#: That of a worker that could not start, as after a syntax error.
FAILURE = 1
POLL_SECONDS = 1.0


@contextmanager
def reloading() -> Iterator[None]:
    """Runs its block in a child process, which is drained and replaced whenever code changes."""
    if os.environ.get(autoreload.DJANGO_AUTORELOAD_ENV) != "true":
        sys.exit(_supervise())
    has_changed = threading.Event()
    watcher = threading.Thread(target=_watch, args=(has_changed,), name="ponos-reload", daemon=True)
    # Until the worker handles the signal, there is nothing to drain.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(RELOAD if has_changed.is_set() else 0))
    watcher.start()
    yield
    if has_changed.is_set():
        sys.exit(RELOAD)


def _supervise() -> int:
    environment = os.environ | {autoreload.DJANGO_AUTORELOAD_ENV: "true"}
    while True:
        files = _project_files()
        # Ctrl-C reaches the child too.
        signal.signal(signal.SIGINT, lambda *_: None)
        with subprocess.Popen(autoreload.get_child_arguments(), env=environment) as child:
            signal.signal(signal.SIGTERM, lambda *_: child.terminate())
        if child.returncode == FAILURE:
            _wait_for_change(files)
        elif child.returncode != RELOAD:
            return child.returncode


def _project_files() -> dict[Path, float]:
    """The sources of the project's own apps and settings, each with the time of its last change."""
    folders = {Path(app.path) for app in apps.get_app_configs()}
    folders |= {
        Path(file).parent
        for file in [getattr(sys.modules.get(conf.settings.SETTINGS_MODULE), "__file__", "")]
        if file
    }
    files = {}
    for file in (
        file for folder in folders if "site-packages" not in folder.parts for file in folder.rglob("*.py")
    ):
        with suppress(OSError):  # an editor is replacing it
            files[file] = file.stat().st_mtime
    return files


def _wait_for_change(files: dict[Path, float]) -> None:
    sys.stderr.write("The worker starts again when the code has changed.\n")
    for number in (signal.SIGINT, signal.SIGTERM):
        signal.signal(number, lambda *_: sys.exit(FAILURE))
    while _project_files() == files:
        time.sleep(POLL_SECONDS)


def _watch(has_changed: threading.Event) -> None:
    try:
        autoreload.get_reloader().run(threading.main_thread())
    except SystemExit:
        has_changed.set()
        signal.raise_signal(signal.SIGTERM)

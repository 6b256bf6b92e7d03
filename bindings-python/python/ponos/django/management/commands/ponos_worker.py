"""`python manage.py ponos_worker`: the command `ponos worker`, for the tasks of a Django project."""

import logging
from contextlib import nullcontext
from typing import Any

from django import conf  # stubtest would load the settings if they were a global name
from django.core.exceptions import ImproperlyConfigured
from django.core.management import BaseCommand, CommandError, CommandParser
from django.db import connections

from ponos.app.command import worker_command
from ponos.django.reloading import reloading
from ponos.django.worker import prepare

#: Lower than that of `ponos worker`, because each running task may hold a connection to the database.
CONCURRENCY = 8

#: The options that `ponos worker` gets, with their types and help.
PASSED_ON: dict[str, tuple[type, str]] = {
    "concurrency": (int, f"how many tasks run at the same time ({CONCURRENCY}, or one for each process)"),
    "processes": (int, "run tasks in this many child processes, and not in threads (0)"),
    "max-tasks": (int, "replace a child process after this many tasks"),
    "max-memory": (int, "replace a child process that holds more megabytes after a task"),
    "grace": (float, "how many seconds running tasks may take to finish after SIGTERM (30)"),
    "metrics": (str, "serve the metrics of this worker for Prometheus at HOST:PORT"),
}


class Command(BaseCommand):
    """Runs a worker until SIGTERM or Ctrl-C."""

    help = "Runs the tasks of a Ponos backend. SIGTERM and Ctrl-C let running tasks finish."

    def add_arguments(self, parser: CommandParser) -> None:
        """Declares the options."""
        parser.add_argument("--backend", default="default", help="the alias in TASKS (default)")
        parser.add_argument(
            "--queue", action="append", default=[], help="run this queue; may be repeated (all of QUEUES)"
        )
        parser.add_argument(
            "--reload", action="store_true", help="start again when code changes, for development"
        )
        for name, (kind, text) in PASSED_ON.items():
            parser.add_argument(f"--{name}", type=kind, help=text)

    def handle(self, *args: Any, **options: Any) -> None:
        """Runs the worker."""
        with reloading() if options["reload"] else nullcontext():
            self._work(options)

    def _work(self, options: dict[str, Any]) -> None:
        try:
            app = prepare(options["backend"], options["queue"])
        except ImproperlyConfigured as error:
            raise CommandError(error) from error
        if options["concurrency"] is None and not options["processes"]:
            options["concurrency"] = CONCURRENCY
        given = {name: options[name.replace("-", "_")] for name in PASSED_ON}
        words = [f"--{name}={value}" for name, value in given.items() if value is not None]
        if conf.settings.DEBUG and not conf.settings.LOGGING:
            # Django then prints its own log, and the worker would print each line again.
            logging.getLogger("django").propagate = False
        connections.close_all()  # imports and checks may have opened some
        worker_command([app, *words])

"""A chat that streams a model's answers and embeds documents, within the quota of a provider.

    python examples/python/chat [PORT]

This starts the provider, a worker and the web server, until Ctrl-C. settings.py has their variables.
"""

import os
import signal
import subprocess
import sys
from contextlib import ExitStack, suppress
from pathlib import Path

FOLDER = Path(__file__).resolve().parent


def main(port: str) -> None:
    with ExitStack() as running:

        def start(*arguments: str | Path, stdout: int | None = None) -> subprocess.Popen[str]:
            # In a session of its own, or Ctrl-C would end the provider while the worker still needs it.
            process = subprocess.Popen(
                [sys.executable, *arguments], stdout=stdout, text=True, start_new_session=True
            )
            running.enter_context(process)
            running.callback(process.terminate)
            return process

        provider = start(FOLDER / "provider.py", "0", stdout=subprocess.PIPE)
        assert provider.stdout
        os.environ["PROVIDER_URL"] = provider.stdout.readline().split()[-1]
        print(f"The provider's counts are at {os.environ['PROVIDER_URL']}/stats", flush=True)
        os.environ["PYTHONPATH"] = os.pathsep.join(sys.path)  # so that the command finds worker.py
        worker = start("-m", "ponos", "worker", "worker:app")
        print(f"The worker has the pid {worker.pid}", flush=True)
        sys.exit(start(FOLDER / "web.py", port).wait())


for stop in (signal.SIGTERM, signal.SIGHUP):
    signal.signal(stop, signal.default_int_handler)
with suppress(KeyboardInterrupt):
    main(sys.argv[1] if len(sys.argv) > 1 else "8000")

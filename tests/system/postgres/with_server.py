"""Runs a command with the URL of a new server as its last argument."""

import subprocess
import sys

from ponos_testing.postgres import Postgres

with Postgres() as server:
    status = subprocess.call([*sys.argv[1:], server.url])
sys.exit(status)

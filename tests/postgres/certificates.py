"""Certificates that openssl makes for a test."""

import os
import subprocess
from pathlib import Path

from ponos_testing.postgres import NOBODY


def issue(folder: Path, name: str, authority: str | None = None) -> None:
    """Writes NAME.crt and NAME.key. Without an authority, it is one itself."""
    key = folder / f"{name}.key"
    command = ["openssl", "req", "-x509", "-days", "2", "-nodes", "-subj", f"/CN={name}"]
    command += ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-keyout", key]
    if authority:
        command += ["-CA", f"{authority}.crt", "-CAkey", f"{authority}.key"]
        command += ["-addext", f"subjectAltName=DNS:{name}", "-addext", "basicConstraints=CA:FALSE"]
    subprocess.run([*command, "-out", f"{name}.crt"], cwd=folder, check=True, capture_output=True)
    key.chmod(0o600)


def give_to_server(file: Path) -> None:
    if NOBODY:
        os.chown(file, NOBODY, NOBODY)

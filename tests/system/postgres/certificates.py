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


def openssl(folder: Path, command: str) -> None:
    subprocess.run(["openssl", *command.split()], cwd=folder, check=True, capture_output=True)


def issue_by_manual(
    folder: Path, name: str, authority: str, *, curve: str = "P-256", is_authority: bool = False
) -> None:
    """As the manual of Postgres does. Before OpenSSL 3.2, a certificate without extensions has version 1."""
    (folder / "extensions").write_text("basicConstraints=critical,CA:TRUE")
    openssl(
        folder,
        f"req -new -nodes -newkey ec -pkeyopt ec_paramgen_curve:{curve} -subj /CN={name} -keyout {name}.key -out request",
    )
    signing = f"x509 -req -in request -CA {authority}.crt -CAkey {authority}.key -out {name}.crt"
    openssl(folder, signing + " -extfile extensions" * is_authority)


def write_revocations(folder: Path, authority: str, file: Path, *revoked: str) -> None:
    (folder / "index").write_text("")
    (folder / "number").write_text("01")
    (folder / "settings").write_text(
        "[ca]\ndefault_ca=own\n[own]\ndatabase=index\ncrlnumber=number\ndefault_md=sha256"
    )
    command = f"ca -config settings -cert {authority}.crt -keyfile {authority}.key"
    for name in revoked:
        openssl(folder, f"{command} -revoke {name}.crt")
    openssl(folder, f"{command} -gencrl -crldays 2 -out list")
    file.write_bytes((folder / "list").read_bytes())

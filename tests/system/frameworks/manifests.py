"""The manifests of examples/kubernetes."""

import sys
from pathlib import Path

import yaml
from ponos_testing.paths import ROOT

FOLDER = ROOT / "examples/kubernetes"
WORKER = yaml.safe_load((FOLDER / "worker.yaml").read_text())
EXPORTER, SERVICE = yaml.safe_load_all((FOLDER / "exporter.yaml").read_text())
SCALED = yaml.safe_load((FOLDER / "keda.yaml").read_text())
TRIGGERS = {each["name"]: each["metadata"] for each in SCALED["spec"]["triggers"]}


def container(deployment):
    [only] = deployment["spec"]["template"]["spec"]["containers"]
    return only


def option(deployment, name):
    [word] = [word for word in container(deployment)["command"] if word.startswith(f"--{name}=")]
    return word.partition("=")[2]


def command(deployment, port):
    """The command of its container, with the installed program, and a port of loopback for its own."""
    program, *words = container(deployment)["command"]
    address = f"0.0.0.0:{container(deployment)['ports'][0]['containerPort']}"
    assert any(word.endswith(address) for word in words)
    words = [word.replace(address, f"127.0.0.1:{port}") for word in words]
    return [str(Path(sys.executable).with_name(program)), *words]

"""The example manifest, as a kubelet would run it on loopback."""

import yaml
from ponos_testing.paths import ROOT

PATH = ROOT / "examples" / "sidecar" / "kubernetes.yaml"
POD = list(yaml.safe_load_all(PATH.read_text()))[-1]["spec"]["template"]
CONTAINER = POD["spec"]["initContainers"][0]


def arguments(pod: str, port: int) -> list[str]:
    """The URL and the options of `ponos serve`."""
    text = " ".join(CONTAINER["args"]).removeprefix("serve ")
    for variable in CONTAINER["env"]:
        text = text.replace(f"$({variable['name']})", "127.0.0.1" if "status.podIP" in str(variable) else pod)
    assert "$" not in text
    return text.replace(":7400", f":{port}").replace(":7401", ":0").split()

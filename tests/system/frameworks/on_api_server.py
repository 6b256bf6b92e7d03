"""The manifests for workers on a real API server of Kubernetes. `make test-full` runs this."""

import json

from manifests import EXPORTER, FOLDER, SERVICE, WORKER, container
from ponos_testing.registries import Etcd, Kubernetes


def test_the_manifests_are_valid_and_a_second_apply_keeps_the_scale(tmp_path):
    apply = ["apply", "--validate=strict", f"--filename={FOLDER}/worker.yaml,{FOLDER}/exporter.yaml"]
    worker = f"deployment/{WORKER['metadata']['name']}"
    create_secret = (FOLDER / "worker.yaml").read_text().splitlines()[1].partition("kubectl")[2].split()
    with Etcd(tmp_path) as etcd, Kubernetes(tmp_path, etcd) as cluster:
        cluster.control(*create_secret)
        cluster.control(*apply)
        for deployment in (WORKER, EXPORTER):
            secret = container(deployment)["env"][0]["valueFrom"]["secretKeyRef"]
            found = json.loads(cluster.control("get", "secret", secret["name"], "--output=json"))
            assert secret["key"] in found["data"]
            pod = deployment["spec"]["template"]
            cluster.call("POST", "", pod | {"metadata": pod["metadata"] | deployment["metadata"]})
        [(label, value)] = SERVICE["spec"]["selector"].items()
        served = cluster.control("get", "pods", f"--selector={label}={value}", "--output=name")
        assert served.split() == ["pod/ponos-exporter"]
        cluster.control("scale", worker, "--replicas=0")
        cluster.control(*apply)
        assert cluster.control("get", worker, "--output=jsonpath={.spec.replicas}") == "0"

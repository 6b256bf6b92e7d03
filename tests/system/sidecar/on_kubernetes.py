"""The manifest on a real API server of Kubernetes. `make test-full` runs this."""

import contextlib
import copy
from types import SimpleNamespace

import manifest
from ponos_testing.ports import free_port
from ponos_testing.registries import Etcd, Kubernetes
from sidecars import Sidecar


def test_the_pods_of_the_manifest_form_a_ring(tmp_path):
    with Etcd(tmp_path) as etcd, Kubernetes(tmp_path, etcd) as cluster, contextlib.ExitStack() as stack:
        cluster.control("apply", "--validate=strict", f"--filename={manifest.PATH}")
        cluster.token.write_text(cluster.control("create", "token", "ring"))
        for name in ("shop-0", "shop-1", "shop-2"):
            pod, port = copy.deepcopy(manifest.POD), free_port()
            pod["metadata"]["name"] = name
            pod["spec"]["initContainers"][0]["ports"][0]["containerPort"] = port
            cluster.call("POST", "", pod)
            # A pod is pending until its sidecar has started.
            cluster.set_status(
                SimpleNamespace(name=name), phase="Pending", podIP="127.0.0.1", podIPs=[{"ip": "127.0.0.1"}]
            )
            url, *options = manifest.arguments(name, port)
            sidecar = stack.enter_context(Sidecar(f"{url}&{cluster.access}", *options, PONOS_SECRET="s" * 32))
        sidecar.settle(3)

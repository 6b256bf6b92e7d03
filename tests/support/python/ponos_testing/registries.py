"""Real registries on loopback. `make test-full` installs all but etcd into PONOS_SERVERS."""

from __future__ import annotations

import json
import os
import socket
import ssl
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any, Protocol

from .pages import blocks
from .ports import free_port
from .processes import run
from .programs import find_program
from .server import Server
from .waiting import until

if TYPE_CHECKING:
    from typing import Self

MANIFEST = blocks("docs/kubernetes.md", "yaml")[0]

Json = dict[str, Any]


class Pod(Protocol):
    name: str
    port: int


def installed(path: str) -> str:
    return f"{os.environ['PONOS_SERVERS']}/{path}"


def certificate(folder: Path, name: str, authority: str = "ca", field: str = "O") -> tuple[Path, Path, Path]:
    """Signs a certificate for 127.0.0.1, and makes its authority if there is none. Returns the three files."""
    ca, cert, key = folder / f"{authority}.pem", folder / f"{name}.pem", folder / f"{name}.key"
    new = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
    if not ca.exists():
        # Python refuses an authority that does not state the use of its key.
        usage = ["-addext", "keyUsage=critical,keyCertSign,cRLSign,digitalSignature"]
        run(*new, "-keyout", ca.with_suffix(".key"), "-out", ca, "-subj", f"/CN={authority}", *usage)
    leaf = [
        "-addext",
        "subjectAltName=IP:127.0.0.1",
        "-addext",
        "basicConstraints=CA:FALSE",
        "-subj",
        f"/{field}={name}",
    ]
    run(*new, "-keyout", key, "-out", cert, "-CA", ca, "-CAkey", ca.with_suffix(".key"), *leaf)
    return ca, cert, key


class Registry(Server):
    """A server by which the peers of a ring find each other."""

    def created(self, pod: Pod) -> None:
        """What the platform does when a process has started, and when it has ended."""

    def deleted(self, pod: Pod) -> None:
        pass


class Etcd(Registry):
    def __init__(self, folder: Path, tls: bool = False, user: str | None = None) -> None:
        """With `user`, its certificate has that common name, and it asks clients for theirs."""
        port, peer = free_port(), f"http://127.0.0.1:{free_port()}"
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{port}"
        command = [
            find_program("etcd"),
            "--data-dir=etcd",
            f"--listen-peer-urls={peer}",
            f"--initial-advertise-peer-urls={peer}",
        ]
        command += [f"--initial-cluster=default={peer}", f"--listen-client-urls={self.url}"]
        command += [f"--advertise-client-urls={self.url}"]
        self.query, self.flags = f"peers=etcd:{self.url}&lost=registry", [f"--endpoints={self.url}"]
        if tls:
            ca, cert, key = certificate(folder, user or "etcd", field="CN" if user else "O")
            command += ["--client-cert-auth"] if user else []
            command += [f"--cert-file={cert}", f"--key-file={key}", f"--trusted-ca-file={ca}"]
            self.query += f"&registry_ca={ca}&registry_cert={cert}&registry_key={key}"
            self.flags += [f"--cacert={ca}", f"--cert={cert}", f"--key={key}"]
        super().__init__(folder, port, command)

    def control(self, *words: str) -> str:
        return run(
            find_program("etcdctl"), "--dial-timeout=60s", "--command-timeout=60s", *self.flags, *words
        )

    def is_ready(self) -> bool:
        return super().is_ready() and self.control("endpoint", "health") is not None

    def entries(self) -> list[str]:
        return self.control("get", "--prefix", "--keys-only", "/ponos/").split()


class ZooKeeper(Registry):
    def __init__(self, folder: Path, tls: bool = False) -> None:
        port = free_port()
        way = "secureClientPort" if tls else "clientPort"
        settings = [
            "dataDir=zookeeper",
            f"{way}={port}",
            f"{way}Address=127.0.0.1",
            "admin.enableServer=false",
        ]
        settings += ["tickTime=2000"]
        self.query = f"peers=zk:127.0.0.1:{port}&lost=registry"
        if tls:
            ca, cert, key = certificate(folder, "zookeeper")
            (folder / "both.pem").write_text(key.read_text() + cert.read_text())
            settings += ["serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory"]
            settings += [f"ssl.keyStore.location={folder / 'both.pem'}", f"ssl.trustStore.location={ca}"]
            self.query += f"&registry_ca={ca}&registry_cert={cert}&registry_key={key}"
        (folder / "zoo.cfg").write_text("\n".join(settings))
        main = "org.apache.zookeeper.server.ZooKeeperServerMain"
        super().__init__(folder, port, ["java", "-Xmx128m", "-cp", installed("zookeeper/*"), main, "zoo.cfg"])

    def is_serving(self) -> bool:
        """It opens its port before that. Unlike a peer, its shell does not try again."""
        with socket.create_connection(("127.0.0.1", self.port)) as connection:
            connection.sendall(b"srvr")
            return b"Mode: " in connection.makefile("rb").read()

    def control(self, *commands: str) -> None:
        until(self.is_serving, "ZooKeeper serves")
        shell = ["java", "-cp", installed("zookeeper/*"), "org.apache.zookeeper.ZooKeeperMain"]
        for command in commands:
            run(*shell, "-server", f"127.0.0.1:{self.port}", *command.split())


class Consul(Registry):
    def __init__(self, folder: Path) -> None:
        port, self.dns = free_port(), free_port()
        ports = f"http={port} dns={self.dns} serf_lan={free_port()} server={free_port()} serf_wan=-1 grpc=-1"
        command = [
            installed("conda/bin/consul"),
            "agent",
            "-dev",
            "-bind=127.0.0.1",
            "-client=127.0.0.1",
            "-node=n",
        ]
        super().__init__(folder, port, [*command, "-hcl", f"disable_update_check=true ports{{{ports}}}"])
        self.query = f"peers=srv:ring.service.consul@127.0.0.1:{self.dns}&min_members=2"

    def created(self, pod: Pod) -> None:
        service = json.dumps(
            {"ID": pod.name, "Name": "ring", "Address": "127.0.0.1", "Port": pod.port}
        ).encode()
        url = f"http://127.0.0.1:{self.port}/v1/agent/service/register"
        urllib.request.urlopen(urllib.request.Request(url, service, method="PUT")).close()


class Kubelet:
    """The work of controllers and kubelets, for a server that has `call`."""

    call: Callable[..., Any]

    def created(self, pod: Pod, app: str = "shop", spec: Callable[[Json], Json] | None = None) -> None:
        """The pod never becomes ready."""
        container = {"name": "shop", "image": "shop", "ports": [{"name": "ring", "containerPort": pod.port}]}
        metadata = {"name": pod.name, "labels": {"app": app}}
        containers = spec(container) if spec else {"containers": [container]}
        self.call("POST", "", {"metadata": metadata, "spec": containers})
        self.set_status(pod, phase="Running", podIP="127.0.0.1", podIPs=[{"ip": "127.0.0.1"}])

    def set_status(self, pod: Pod, **status: object) -> None:
        self.call("PATCH", f"/{pod.name}/status", {"status": status})

    def set_metadata(self, pod: Pod, **metadata: object) -> None:
        self.call("PATCH", f"/{pod.name}", {"metadata": metadata})

    def deleted(self, pod: Pod) -> None:
        self.call("DELETE", f"/{pod.name}")

    def terminating(self, pod: Pod) -> None:
        self.set_metadata(pod, finalizers=["shop.example/hold"])
        self.deleted(pod)


class Kubernetes(Kubelet, Registry):
    """An API server with the manifest of the guide."""

    def __init__(self, folder: Path, etcd: Etcd) -> None:
        port = free_port()
        self.url, (self.ca, cert, key) = f"https://127.0.0.1:{port}", certificate(folder, "api")
        (folder / "tokens.csv").write_text("admin,admin,1,system:masters\n")
        run("openssl", "genrsa", "-out", folder / "accounts.key", "2048")
        flags = f"""--etcd-servers={etcd.url} --bind-address=127.0.0.1 --advertise-address=127.0.0.1
            --secure-port={port} --tls-cert-file={cert} --tls-private-key-file={key} --endpoint-reconciler-type=none
            --token-auth-file=tokens.csv --authorization-mode=RBAC --service-cluster-ip-range=198.51.100.0/24
            --disable-admission-plugins=ServiceAccount --service-account-issuer={self.url} --watch-cache=false
            --service-account-key-file=accounts.key --service-account-signing-key-file=accounts.key"""
        super().__init__(folder, port, [installed("conda/bin/kube-apiserver"), *flags.split()])
        self.token = folder / "token"
        self.access = f"registry={self.url}&registry_ca={self.ca}&registry_token={self.token}"
        self.query = f"peers=k8s:app=shop&{self.access}"

    def control(self, *words: str | Path, input: str | None = None) -> str:
        flags = [f"--server={self.url}", f"--certificate-authority={self.ca}", "--token=admin"]
        return run(installed("conda/bin/kubectl"), *flags, f"--cache-dir={self.folder}", *words, input=input)

    def is_ready(self) -> bool:
        return bool(self.call("GET", "/api/v1/namespaces/default"))

    def __enter__(self) -> Self:
        self.start()
        try:
            self.control("apply", "--filename=-", input=MANIFEST)
            self.token.write_text(self.control("create", "token", "shop"))
        except BaseException:
            self.kill()
            raise
        return self

    def call(self, method: str, path: str, body: Json | None = None) -> Any:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": "Bearer admin", "Content-Type": kind}
        path = path if path.startswith("/api") else f"/api/v1/namespaces/default/pods{path}"
        request = urllib.request.Request(
            self.url + path, json.dumps(body).encode() if body else None, headers, method=method
        )
        with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=self.ca)) as answer:
            return json.load(answer)

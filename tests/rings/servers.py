"""Real registries on loopback. `make test-full` installs all but etcd into PONOS_SERVERS."""

import contextlib
import json
import os
import re
import socket
import ssl
import subprocess
import time
import urllib.request
from pathlib import Path

GUIDE = Path(__file__).parents[2] / "docs" / "kubernetes.md"
MANIFEST = re.search(r"```yaml\n(.*?)```", GUIDE.read_text(), re.DOTALL)[1]
RESERVATIONS: list[socket.socket] = []


def free_port() -> int:
    """A port that the system gives to nobody else while this process runs. A server can still listen there."""
    reservation = socket.socket()
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    RESERVATIONS.append(reservation)
    return reservation.getsockname()[1]


def installed(path):
    return f"{os.environ['PONOS_SERVERS']}/{path}"


def run(*words, **options):
    return subprocess.run(words, check=True, capture_output=True, text=True, **options).stdout


def certificate(folder, name, authority="ca", field="O"):
    """Signs a certificate for 127.0.0.1, and makes its authority if there is none. Returns the three files."""
    ca, cert, key = folder / f"{authority}.pem", folder / f"{name}.pem", folder / f"{name}.key"
    new = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes"]
    if not ca.exists():
        run(*new, "-keyout", ca.with_suffix(".key"), "-out", ca, "-subj", f"/CN={authority}")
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


class Server:
    """A process that listens at a port. It is killed at the end of `with`."""

    def __init__(self, folder, port, command):
        self.folder, self.port, self.command = folder, port, command

    def is_ready(self):
        socket.create_connection(("127.0.0.1", self.port)).close()
        return True

    def start(self):
        with open(self.folder / f"{self.port}.log", "ab") as log:
            self.process = subprocess.Popen(self.command, cwd=self.folder, stdout=log, stderr=log)
        late = time.monotonic() + 120
        while self.process.poll() is None and time.monotonic() < late:
            with contextlib.suppress(OSError, subprocess.CalledProcessError):
                if self.is_ready():
                    return self
            time.sleep(0.1)
        self.kill()
        raise AssertionError((self.folder / f"{self.port}.log").read_text()[-2000:])

    def kill(self, *_):
        self.process.kill()
        self.process.wait()

    def __enter__(self):
        return self.start()

    __exit__ = kill

    def created(self, pod):
        """What the platform does when a process has started, and when it has ended."""

    def deleted(self, pod):
        pass


class Etcd(Server):
    def __init__(self, folder, tls=False, user=None):
        """With `user`, its certificate has that common name, and it asks clients for theirs."""
        port, peer = free_port(), f"http://127.0.0.1:{free_port()}"
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{port}"
        command = [
            "etcd",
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

    def control(self, *words):
        return run("etcdctl", "--dial-timeout=60s", "--command-timeout=60s", *self.flags, *words)

    def is_ready(self):
        return super().is_ready() and self.control("endpoint", "health") is not None

    def entries(self):
        return self.control("get", "--prefix", "--keys-only", "/ponos/").split()


class ZooKeeper(Server):
    def __init__(self, folder, tls=False):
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

    def control(self, *commands):
        shell = ["java", "-cp", installed("zookeeper/*"), "org.apache.zookeeper.ZooKeeperMain"]
        for command in commands:
            run(*shell, "-server", f"127.0.0.1:{self.port}", *command.split())


class Consul(Server):
    def __init__(self, folder):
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

    def created(self, pod):
        service = json.dumps(
            {"ID": pod.name, "Name": "ring", "Address": "127.0.0.1", "Port": pod.port}
        ).encode()
        url = f"http://127.0.0.1:{self.port}/v1/agent/service/register"
        urllib.request.urlopen(urllib.request.Request(url, service, method="PUT")).close()


class Kubelet:
    """The work of controllers and kubelets, for a server that has `call`."""

    def created(self, pod, app="shop", spec=None):
        """The pod never becomes ready."""
        container = {"name": "shop", "image": "shop", "ports": [{"name": "ring", "containerPort": pod.port}]}
        metadata = {"name": pod.name, "labels": {"app": app}}
        containers = spec(container) if spec else {"containers": [container]}
        self.call("POST", "", {"metadata": metadata, "spec": containers})
        self.set_status(pod, phase="Running", podIP="127.0.0.1", podIPs=[{"ip": "127.0.0.1"}])

    def set_status(self, pod, **status):
        self.call("PATCH", f"/{pod.name}/status", {"status": status})

    def set_metadata(self, pod, **metadata):
        self.call("PATCH", f"/{pod.name}", {"metadata": metadata})

    def deleted(self, pod):
        self.call("DELETE", f"/{pod.name}")

    def terminating(self, pod):
        self.set_metadata(pod, finalizers=["shop.example/hold"])
        self.deleted(pod)


class Kubernetes(Kubelet, Server):
    """An API server with the manifest of the guide."""

    def __init__(self, folder, etcd):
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

    def control(self, *words, **options):
        flags = [f"--server={self.url}", f"--certificate-authority={self.ca}", "--token=admin"]
        return run(installed("conda/bin/kubectl"), *flags, f"--cache-dir={self.folder}", *words, **options)

    def is_ready(self):
        return self.call("GET", "/api/v1/namespaces/default")

    def __enter__(self):
        self.start()
        try:
            self.control("apply", "--filename=-", input=MANIFEST)
            self.token.write_text(self.control("create", "token", "shop"))
        except BaseException:
            self.kill()
            raise
        return self

    def call(self, method, path, body=None):
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": "Bearer admin", "Content-Type": kind}
        path = path if path.startswith("/api") else f"/api/v1/namespaces/default/pods{path}"
        request = urllib.request.Request(
            self.url + path, body and json.dumps(body).encode(), headers, method=method
        )
        with urllib.request.urlopen(request, context=ssl.create_default_context(cafile=self.ca)) as answer:
            return json.load(answer)

"""Stand-ins for registries: for `make ci`, and for what a real server does not do on demand."""

import copy
import http.server
import json
import threading
import time
import urllib.parse
import uuid

from ponos_testing.registries import Kubelet


def merge(target, patch):
    for name, value in patch.items():
        if isinstance(value, dict):
            merge(target.setdefault(name, {}), value)
        else:
            target[name] = value


class Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def begin(self, status, *headers):
        self.send_response(status)
        for name, value in headers:
            self.send_header(name, value)
        self.end_headers()

    def send_line(self, body):
        self.wfile.write(json.dumps(body).encode() + b"\n")

    def do_GET(self):
        api, url = self.server.api, urllib.parse.urlsplit(self.path)
        query, name = dict(urllib.parse.parse_qsl(url.query)), url.path.partition("/pods/")[2]
        kind = "get" if name else "watch" if "watch" in query else "list"
        request = {"kind": kind, "at": time.monotonic(), "agent": self.headers["User-Agent"]}
        api.requests.append(query | request)
        if api.retry_after:
            self.begin(429, ("Retry-After", api.retry_after))
            self.send_line({"kind": "Status", "code": 429})
        elif kind == "get":
            pod = api.pods.get(name)
            self.begin(200 if pod else 404)
            self.send_line(pod or {"kind": "Status", "code": 404, "details": {"name": name}})
        elif kind == "list":
            self.begin(200)
            self.send_line(api.listing(query["labelSelector"]))
        else:
            self.begin(200)
            for event in api.watch(query["labelSelector"], int(query["resourceVersion"])):
                self.send_line(event)


class Server(http.server.ThreadingHTTPServer):
    # Many peers start at once. A connection that is not queued is tried again only after a second.
    request_queue_size = 256


class ApiServer(Kubelet):
    """The pods of Kubernetes. A selector is `app=NAME`."""

    def __init__(self):
        self.server = Server(("127.0.0.1", 0), Handler)
        self.server.api = self
        self.server.handle_error = lambda *_: None  # peers hang up at their end
        self.access = f"registry=http://127.0.0.1:{self.server.server_port}"
        self.pods = {}
        #: Each change as the pod before and after it. Its place is its version.
        self.changes = []
        self.changed = threading.Condition()
        self.requests = []
        self.retry_after = None
        self.watches_ended = 0

    def __enter__(self):
        threading.Thread(target=self.server.serve_forever).start()
        return self

    def __exit__(self, *_):
        self.end_watches()
        self.server.shutdown()
        self.server.server_close()

    def end_watches(self):
        with self.changed:
            self.watches_ended += 1
            self.changed.notify_all()

    def call(self, method, path, body=None):
        name = path.split("/")[1] if path else body["metadata"]["name"]
        with self.changed:
            before = self.pods.get(name)
            after = copy.deepcopy(before) or {"kind": "Pod", "metadata": {"uid": str(uuid.uuid4())}}
            merge(after, body or {"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"}})
            after["metadata"]["resourceVersion"] = str(len(self.changes) + 1)
            self.pods[name] = after
            if method == "DELETE" and "finalizers" not in after["metadata"]:
                del self.pods[name]
            self.changes.append((before, self.pods.get(name)))
            self.changed.notify_all()

    def listing(self, selector):
        with self.changed:
            items = [pod for pod in self.pods.values() if matches(pod, selector)]
            return {"metadata": {"resourceVersion": str(len(self.changes))}, "items": items}

    def watch(self, selector, version):
        began = self.watches_ended
        while True:
            with self.changed:
                while version == len(self.changes) and began == self.watches_ended:
                    self.changed.wait()
                if version == len(self.changes):
                    break
                before, after = self.changes[version]
            version += 1
            if matches(after, selector):
                yield {"type": "MODIFIED", "object": after}
            elif matches(before, selector):
                metadata = before["metadata"] | {"resourceVersion": str(version)}
                yield {"type": "DELETED", "object": before | {"metadata": metadata}}
        yield {"type": "BOOKMARK", "object": {"metadata": {"resourceVersion": str(version)}}}


def matches(pod, selector):
    return pod is not None and f"app={pod['metadata']['labels']['app']}" == selector

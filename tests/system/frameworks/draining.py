"""The story that the examples of NestJS and Spring Boot share."""

import contextlib
import signal
import socket
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import ponos
import ponos.sync
from ponos_testing.ports import free_port
from ponos_testing.processes import running
from ponos_testing.waiting import HANG_SECONDS, until
from ponos_testing.web import request


@contextlib.contextmanager
def mail_service():
    """It answers a request only after `may_answer` is set."""

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            server.requests.append(self.path)
            server.may_answer.wait(HANG_SECONDS)
            self.send_response(202)
            self.send_header("Content-Length", "0")
            self.end_headers()
            self.wfile.flush()
            self.rfile.read()  # to close with an unread body would reset the connection

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        server.requests, server.may_answer = [], threading.Event()
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server
        finally:
            server.may_answer.set()
            server.shutdown()


def is_listening(process, port):
    assert process.poll() is None, "the program has ended"
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def finishes_its_task_after_sigterm(command, folder, redis):
    port = free_port()
    with mail_service() as mail, ponos.sync.open(redis.patient_url) as client:
        pool = client.pool("mails", codec=ponos.json)
        variables = {"PONOS_URL": redis.patient_url, "MAIL_URL": f"http://127.0.0.1:{mail.server_port}"}
        with running(command, folder, PORT=str(port), SERVER_PORT=str(port), **variables) as process:
            until(lambda: is_listening(process, port))
            task = pool.task(request(f"http://127.0.0.1:{port}/mails/ann", "POST"))
            until(lambda: mail.requests)
            process.send_signal(signal.SIGTERM)
            until(lambda: process.poll() is not None or any(each.leaving for each in pool.workers()))
            later = pool.enqueue("send", "bob")
            mail.may_answer.set()
            process.wait(HANG_SECONDS)
        assert (task.info().state, task.info().starts) == ("done", 1)
        assert task.result() == 202
        assert (later.info().starts, pool.workers()) == (0, [])

"""A relay between clients and a server, which a test can make behave as a bad network or pooler."""

import socket
import threading
import time
from contextlib import suppress

#: The message that ends a statement, and the one that ends its answer outside of a transaction.
SYNC = b"S\0\0\0\4"
READY = b"Z\0\0\0\5I"
STALL_SECONDS = 3


class Relay:
    """The server is never told that a client has gone."""

    def __init__(self, server):
        self.server = server
        self.door = socket.create_server(("127.0.0.1", 0))
        self.port = self.door.getsockname()[1]
        self.clients = []
        self.sessions = []
        #: All falls silent before the last message of the statement that has these bytes.
        self.cuts_at = None
        #: All falls silent after that statement is sent.
        self.loses_answer_to = None
        self.is_silent = False
        #: It reads no more for a while, once, when it has seen these bytes.
        self.stalls_at = None
        #: Whether a statement was sent before the last one had its answer.
        self.has_seen_pipelining = False
        threading.Thread(target=self.accept, daemon=True).start()

    def accept(self):
        with suppress(OSError):
            while True:
                client, _ = self.door.accept()
                session = socket.create_connection(("127.0.0.1", self.server.port))
                self.clients.append(client)
                self.sessions.append(session)
                unanswered = []
                for ends in [(client, session), (session, client)]:
                    ends[0].setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                    threading.Thread(target=self.copy, args=(*ends, unanswered), daemon=True).start()

    def copy(self, source, target, unanswered):
        with suppress(OSError):
            while (data := source.recv(1 << 16)) and not self.is_silent:
                if source in self.clients:
                    unanswered += [SYNC] * data.count(SYNC)
                    self.has_seen_pipelining |= len(unanswered) > 1
                elif data.endswith(READY):
                    unanswered.clear()
                if self.stalls_at and self.stalls_at in data:
                    self.stalls_at = None
                    time.sleep(STALL_SECONDS)
                if self.cuts_at and self.cuts_at in data:
                    data = data[: data.index(SYNC, data.index(self.cuts_at))]
                    self.is_silent = True
                self.is_silent |= bool(self.loses_answer_to and self.loses_answer_to in data)
                target.sendall(data)

    def drop_clients(self):
        shut(self.clients)

    def close(self):
        sockets = [self.door, *self.clients, *self.sessions]
        shut(sockets)
        for each in sockets:
            each.close()


def shut(sockets):
    for each in list(sockets):
        with suppress(OSError):
            each.shutdown(socket.SHUT_RDWR)

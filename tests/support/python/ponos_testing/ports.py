"""Ports on loopback."""

import atexit
import socket


def free_port() -> int:
    """A port that the system gives to nobody else while this process runs. A server can still listen there."""
    reservation = socket.socket()
    atexit.register(reservation.close)
    reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    reservation.bind(("127.0.0.1", 0))
    port: int = reservation.getsockname()[1]
    return port

"""Connections on which every wait is bounded.

The timeouts of urllib3 apply to each system call, so they bound neither a name lookup nor a response that trickles.
"""

import http.client
import io
import socket
import ssl
import struct
import threading
import time
from concurrent.futures import Future, wait
from contextvars import ContextVar
from dataclasses import dataclass
from typing import Any

import urllib3

NETWORK_ERRORS = (OSError, http.client.HTTPException, urllib3.exceptions.HTTPError)
CHUNK_BYTES = 64 * 1024
_IDLE_CONNECTIONS = 128


@dataclass
class Attempt:
    """The time limits of one request to one node, in seconds of the monotonic clock."""

    max_silence: float
    send_by: float
    receive_by: float
    sent_at: float | None = None  # When the latest bytes were sent. None proves that the node received nothing.

    def next_wait(self, end: float) -> float:
        left = min(self.max_silence, end - time.monotonic())
        if left <= 0:
            raise TimeoutError("timed out")
        return left


# urllib3 has no way to pass an argument through a pool to its connection.
_attempt: ContextVar[Attempt] = ContextVar("attempt")


class _Reader(io.RawIOBase):
    def __init__(self, sock: socket.socket) -> None:
        self._sock, self._file, self._attempt = sock, sock.makefile("rb", buffering=0), _attempt.get()

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int | None:
        self._sock.settimeout(self._attempt.next_wait(self._attempt.receive_by))
        return self._file.readinto(buffer)

    def close(self) -> None:
        self._file.close()
        super().close()


class _Response(http.client.HTTPResponse):
    def __init__(self, sock: socket.socket, *args: Any, **options: Any) -> None:
        super().__init__(sock, *args, **options)
        self.fp.close()
        self.fp = io.BufferedReader(_Reader(sock))


class _Connection(urllib3.connection.HTTPConnection):
    response_class = _Response

    def __init__(self, *args: Any, tls: ssl.SSLContext | None, **options: Any) -> None:
        super().__init__(*args, **options)
        self._tls = tls

    def connect(self) -> None:
        """Connects on another thread, because a name lookup has no timeout. That thread never sends the request."""
        attempt, connect = _attempt.get(), super().connect
        self.timeout = limit = attempt.next_wait(attempt.send_by)
        connected: Future[None] = Future()

        def run() -> None:
            try:
                connect()
                if self._tls:  # The HTTPS connection of urllib3 1.26 fails with a standard context and an IP address.
                    self.sock = self._tls.wrap_socket(self.sock, server_hostname=self.host)
                connected.set_result(None)
            except Exception as error:
                connected.set_exception(error)

        threading.Thread(target=run, name="aitta-connect", daemon=True).start()
        if not wait([connected], limit).done:
            raise TimeoutError("timed out while connecting")
        connected.result()
        # Closing resets the connection. Otherwise, the kernel would continue to send the rest of an abandoned write.
        self.sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))

    def send(self, data: Any) -> None:
        if self.sock is None:
            self.connect()
        attempt, rest = _attempt.get(), memoryview(data)
        while rest:
            self.sock.settimeout(attempt.next_wait(attempt.send_by))
            rest = rest[self.sock.send(rest[:CHUNK_BYTES]):]
            attempt.sent_at = time.monotonic()


def new_pool(url: urllib3.util.Url, tls: ssl.SSLContext | None) -> Any:
    """Returns a pool that opens another connection when all are in use, so that no caller waits for one."""
    tls, default_port = (tls, 443) if url.scheme == "https" else (None, 80)
    pool: Any = urllib3.HTTPConnectionPool(str(url.host), url.port or default_port, maxsize=_IDLE_CONNECTIONS, tls=tls)
    pool.ConnectionCls = _Connection
    return pool


def exchange(pool: Any, attempt: Attempt, method: str, target: str, headers: dict[str, str], body: bytes | None) -> Any:
    """Sends a request once, and returns the response before its body is read. No redirect is followed."""
    _attempt.set(attempt)
    return pool.urlopen(
        method, target, body, headers, retries=False, redirect=False, timeout=attempt.max_silence,
        preload_content=False, decode_content=False, enforce_content_length=True,
    )

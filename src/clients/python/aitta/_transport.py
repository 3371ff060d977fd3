"""Chooses nodes, and retries requests within the deadline of a call."""

import json
import math
import os
import random
import re
import ssl
import threading
import time
import weakref
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any
from urllib.parse import urlencode

from urllib3.util import parse_url

from ._errors import AittaError, BadAnswerError, NoAnswerError, RefusedError, after_unknown_outcome, is_indeterminate, refusal
from ._http import CHUNK_BYTES, NETWORK_ERRORS, Attempt, exchange, new_pool

MAX_ANSWER_BYTES = 32 * 1024 * 1024
_MAX_DEADLINE = 600  # The cluster forgets an idempotency key after ten minutes.
_PROBE_INTERVAL = 1.0
_MIN_ATTEMPT = 0.1  # A shorter retry would probably time out, and hide the real cause of the failure.
_MAX_INTERNAL_ERRORS = 3
_FIRST_CONTACT_ROUNDS = 3


@dataclass
class Request:
    method: str
    path: str
    query: dict[str, Any]  # Parameters that are None are omitted.
    headers: dict[str, str] = field(default_factory=dict)
    body: bytes | None = None
    writes: bool = False
    repeatable: bool = True  # It may be sent again although an attempt might have been applied.
    deduplicated: bool = False  # Once an attempt has succeeded, the cluster ignores the others.
    serial: bool = False  # Two attempts must not run at the same time, because it writes one key twice.
    timeout_factor: float = 1
    streams: bool = False


@dataclass
class Reply:
    status: int
    headers: Any
    body: bytes
    node: "Node"
    attempt: Attempt
    stream: Any = None
    is_repeated: bool = False  # An earlier attempt might have been applied.


class Node:
    def __init__(self, url: str) -> None:
        # The message omits the URL, which might contain a password.
        if not re.fullmatch(r"https?://[^/@?#\s]+/?", url):
            raise ValueError("the URL of a node must look like http://host:8080 or https://host:8080")
        self.url = parse_url(url.rstrip("/"))
        self.pool: Any = None
        self.in_flight = 0
        self.probe_at: float | None = None  # The node is avoided until this is None again.


class Transport:
    """The state that all calls share. A node that has failed gets only probes, while any other node is left."""

    def __init__(self, urls: Sequence[str], token: str | None, tls: ssl.SSLContext | None, timeout: float, allowance: float):
        if token and not re.fullmatch(r"[!-~]+", token):
            raise ValueError("the token may contain only visible ASCII characters; remove any space or line break")
        self.nodes = [Node(url) for url in urls]
        self.timeout, self.allowance = timeout, allowance
        self.closed = threading.Event()
        self.has_reached_cluster = False
        self._tls = tls
        self._headers = {"Authorization": f"Bearer {token}"} if token else {}
        self._start()

    def _start(self) -> None:
        self._lock = threading.Lock()
        for node in self.nodes:
            node.pool, node.in_flight, node.probe_at = new_pool(node.url, self._tls), 0, None
        _transports.add(self)

    def close(self) -> None:
        self.closed.set()
        for node in self.nodes:
            # urllib3 closes the connections that are in use when they are returned.
            node.pool.close()

    def usable_nodes(self) -> list[Node]:
        with self._lock:
            for node in self.nodes:
                if node.probe_at is not None and node.probe_at <= time.monotonic():
                    node.probe_at = math.inf
                    threading.Thread(target=self._probe, args=(node,), name="aitta-probe", daemon=True).start()
            return [node for node in self.nodes if node.probe_at is None] or self.nodes

    def report(self, node: Node, has_failed: bool) -> None:
        with self._lock:
            node.probe_at = time.monotonic() + _PROBE_INTERVAL if has_failed else None

    def _probe(self, node: Node) -> None:
        has_failed, end = True, time.monotonic() + self.timeout
        try:
            has_failed = self.send(node, Request("GET", "/health/serving", {}), Attempt(self.timeout, end, end)).status >= 500
        except AittaError:
            pass
        finally:
            self.report(node, has_failed)

    def send(self, node: Node, request: Request, attempt: Attempt, timeout: str | None = None) -> Reply:
        query = urlencode({name: value for name, value in {**request.query, "timeout": timeout}.items() if value is not None})
        target = request.path + ("?" + query.replace("+", "%20") if query else "")
        with self._lock:
            node.in_flight += 1
        try:
            response = exchange(node.pool, attempt, request.method, target, self._headers | request.headers, request.body)
            self.has_reached_cluster = True
            if request.streams and response.status == 200:
                return Reply(200, response.headers, b"", node, attempt, response)
            body = bytearray()
            for chunk in response.stream(CHUNK_BYTES, decode_content=False):
                body += chunk
                if len(body) > MAX_ANSWER_BYTES:
                    response.close()
                    raise BadAnswerError(f"the response of {node.url} exceeds {MAX_ANSWER_BYTES} bytes; request less at once")
            return Reply(response.status, response.headers, bytes(body), node, attempt)
        except NETWORK_ERRORS as error:
            raise NoAnswerError(f"{request.method} {request.path} had no response from {node.url}: {error}") from error
        finally:
            with self._lock:
                node.in_flight -= 1


def _restart_after_fork() -> None:
    """A child must not use the connections of its parent, because each could read the other's responses."""
    for transport in list(_transports):
        transport._start()


_transports: "weakref.WeakSet[Transport]" = weakref.WeakSet()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_restart_after_fork)


def backoff(rounds: int) -> float:
    return min(1.0, 0.04 * (1 << min(rounds, 5))) * random.uniform(0.5, 1)


def _error_of(node: Node, reply: Reply) -> AittaError | None:
    if reply.status in (200, 204, 300) or reply.status == 404 and "Aitta-Context" in reply.headers:
        return None
    try:
        return refusal(json.loads(reply.body))
    except (ValueError, LookupError, TypeError, AttributeError):
        # The message omits the body, in which a proxy might echo the token.
        return BadAnswerError(f"{node.url} responded with HTTP {reply.status} and no problem document; is it an Aitta node?")


class Call:
    """One call of the API, whose requests share a deadline. Use it as a context manager.

    An attempt at a write is abandoned if it ends while the cluster might still apply it. It could then replace the
    caller's next write, so the call ends only when the attempt has expired. An attempt gets at most half of the
    remaining time to send its request, and the other half to expire, so this wait never exceeds the deadline.
    """

    def __init__(self, transport: Transport, deadline: float) -> None:
        if not 0 < deadline <= _MAX_DEADLINE:
            raise ValueError(f"the deadline must be above 0 and at most {_MAX_DEADLINE} seconds, but is {deadline}")
        self._transport = transport
        self._end = time.monotonic() + deadline
        self._min_attempt = min(_MIN_ATTEMPT, deadline / 10)
        self._abandoned_until = 0.0
        self.has_written = False

    def __enter__(self) -> "Call":
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        if isinstance(error, AittaError):
            error.may_have_taken_effect |= self.has_written
        if (left := self._abandoned_until - time.monotonic()) > 0:
            time.sleep(left)

    def abandon(self, attempt: Attempt) -> None:
        if attempt.sent_at is not None:
            self._abandoned_until = max(self._abandoned_until, min(self._end, attempt.sent_at + attempt.max_silence))

    def pause(self, seconds: float) -> bool:
        """Waits before a retry. Returns False if no time would be left for the retry, or the client is closed."""
        is_in_time = time.monotonic() + seconds + self._min_attempt < self._end
        return is_in_time and not self._transport.closed.wait(seconds)

    def send(self, request: Request) -> Reply:
        """Returns the first response that is not an error, or raises the last error."""
        transport = self._transport
        if transport.closed.is_set():
            raise AittaError("the client is closed; create a new one")
        abandoned_before = self._abandoned_until
        retry_at: dict[Node, float] = {}  # The nodes that this request has tried.
        is_unsure = was_sent = False
        failures = internal_errors = 0
        node = self._choose(retry_at)
        while True:
            attempt, timeout = self._plan(request)
            reply = None
            try:
                reply = transport.send(node, request, attempt, None if request.streams else timeout)
                error = _error_of(node, reply)
            except AittaError as failure:
                error = failure
            except BaseException:  # An interrupt abandons the attempt too.
                if request.writes:
                    self.abandon(attempt)
                raise
            if reply and not error:
                transport.report(node, False)
                if request.deduplicated:
                    self._abandoned_until = abandoned_before
                reply.is_repeated = is_unsure
                self.has_written |= request.writes
                return reply
            assert error

            status = reply.status if reply else 0
            problem = error.type if isinstance(error, RefusedError) else None
            has_failed = isinstance(error, NoAnswerError) or problem == "not-ready" or status > 500 and not problem
            if has_failed:
                transport.report(node, True)
            was_sent |= attempt.sent_at is not None
            if request.writes and attempt.sent_at is not None and is_indeterminate(error) and not 400 <= status < 500:
                is_unsure = True
                # A late attempt that names the version to replace cannot replace a newer one.
                if request.headers.get("If-Match", "*") == "*":
                    self.abandon(attempt)
            if is_unsure:
                after_unknown_outcome(error, request.deduplicated)

            failures += 1
            internal_errors += status == 500
            rounds = failures // len(transport.nodes)
            is_temporary = has_failed or status in (408, 429, 500, 503)
            are_urls_wrong = not (was_sent or transport.has_reached_cluster) and rounds >= _FIRST_CONTACT_ROUNDS
            if not is_temporary or is_unsure and not request.repeatable or are_urls_wrong or internal_errors >= _MAX_INTERNAL_ERRORS:
                raise error
            retry_after = reply.headers.get("Retry-After", "") if reply else ""
            retry_at[node] = time.monotonic() + max(backoff(rounds), int(retry_after) if re.fullmatch("[0-9]{1,6}", retry_after) else 0)
            node = self._choose(retry_at)
            start = max(retry_at.get(node, 0), self._abandoned_until if request.serial else 0)
            if not self.pause(max(0, start - time.monotonic())):
                raise error

    def _choose(self, retry_at: dict[Node, float]) -> Node:
        """Prefers a node that the request has not tried, and then the least busy one, which a frozen node soon is not."""
        return min(self._transport.usable_nodes(), key=lambda node: (retry_at.get(node, 0), node.in_flight, random.random()))

    def _plan(self, request: Request) -> tuple[Attempt, str]:
        """Returns the limits of the next attempt, and the node's timeout. If time is short, they shrink in proportion."""
        now = time.monotonic()
        half = (self._end - now) / 2
        if half <= 0:
            raise NoAnswerError(f"the deadline passed before {request.method} {request.path} was sent")
        timeout = min(60, self._transport.timeout * request.timeout_factor)
        scale = min(1, half / (timeout + self._transport.allowance))
        attempt = Attempt((timeout + self._transport.allowance) * scale, now + half, self._end)
        return attempt, f"{max(1, int(timeout * scale * 1000))}ms"

"""The operations of the client."""

import json
import math
import os
import random
import ssl
import uuid
from base64 import b64decode, b64encode
from collections.abc import Callable, Generator, Iterable, Iterator, Sequence
from dataclasses import KW_ONLY, dataclass
from datetime import timedelta, timezone
from decimal import Decimal
from email.utils import format_datetime
from typing import Any

from . import _wire as wire
from ._errors import AittaError, BadAnswerError, RefusedError, after_unknown_outcome, is_indeterminate, refusal
from ._http import CHUNK_BYTES, NETWORK_ERRORS
from ._results import Change, Found, ListedKey, Mark, ReadResult, Reset, Siblings, Value, WriteResult
from ._transport import MAX_ANSWER_BYTES, Call, Reply, Request, Transport, backoff

Key = str | bytes
Content = Value | bytes | str
Quorum = int | str | None
Ttl = float | timedelta | None

_MAX_MERGES = 8
_FEED_SILENCE = 35.0  # An idle feed has a heartbeat every 15 seconds.
_HEADERS = {
    "context": "Aitta-Context", "ifMatch": "If-Match", "ifNoneMatch": "If-None-Match",
    "idempotencyKey": "Idempotency-Key", "contentType": "Content-Type", "contentEncoding": "Content-Encoding",
}


@dataclass(frozen=True)
class Get:
    """A read in a batch."""

    bucket: str
    key: Key


@dataclass(frozen=True)
class _Write:
    bucket: str
    key: Key
    _: KW_ONLY
    context: str | None = None
    if_match: str | None = None
    if_absent: bool = False
    once: bool | str = False


@dataclass(frozen=True)
class Put(_Write):
    """A write in a batch, with the options of `Client.put`."""

    value: Content
    _: KW_ONLY
    ttl: Ttl = None


class Delete(_Write):
    """A delete in a batch, with the options of `Client.delete`."""


@dataclass(frozen=True)
class Increment(_Write):
    """An increment in a batch, with the options of `Client.increment`."""

    amount: int | Decimal = 1
    _: KW_ONLY
    ttl: Ttl = None


def _describe(operation: Get | _Write) -> dict[str, Any]:
    """Returns the operation as it appears in a batch, but without its value, and with a new idempotency key if it needs one."""
    fields: dict[str, Any] = {"op": "get", "bucket": operation.bucket, "key": wire.encode_key(operation.key)}
    if isinstance(operation, _Write):
        etag = operation.if_match
        # These operations need a strong bucket anyway, where an idempotency key makes them safe to repeat.
        once = operation.once or isinstance(operation, Increment) or operation.if_absent or etag is not None
        fields.update(
            op="delete", context=operation.context, ifMatch=etag if etag in (None, "*") else f'"{etag}"',
            ifNoneMatch="*" if operation.if_absent else None, idempotencyKey=str(uuid.uuid4()) if once is True else once or None,
        )
    if isinstance(operation, Put):
        value = wire.to_value(operation.value)
        fields.update(op="put", ttl=wire.duration(operation.ttl), contentType=value.content_type, contentEncoding=value.content_encoding)
    if isinstance(operation, Increment):
        fields.update(op="add", ttl=wire.duration(operation.ttl), number=format(Decimal(str(operation.amount)), "f"))
    return {name: value for name, value in fields.items() if value is not None}


def _is_repeatable(fields: dict[str, Any]) -> bool:
    """Returns whether the operation may be sent again after an attempt with an unknown outcome."""
    return "idempotencyKey" in fields or fields.get("context") not in ("none", "")


def _read_request(bucket: str, key: Key, r: Quorum, strict: bool | None) -> Request:
    return Request("GET", f"{wire.bucket_path(bucket)}/keys/{wire.encode_key(key)}", {"r": r, "strict": wire.flag(strict)})


def _write_request(operation: _Write, w: Quorum = None, strict: bool | None = None) -> Request:
    fields = _describe(operation)
    return Request(
        {"put": "PUT", "delete": "DELETE", "add": "POST"}[fields["op"]],
        f"{wire.bucket_path(operation.bucket)}/keys/{fields['key']}" + ("/add" if fields["op"] == "add" else ""),
        {"w": w, "strict": wire.flag(strict), "ttl": fields.get("ttl"), "number": fields.get("number")},
        {header: fields[name] for name, header in _HEADERS.items() if name in fields},
        wire.to_value(operation.value).data if isinstance(operation, Put) else None,
        writes=True, repeatable=_is_repeatable(fields), deduplicated="idempotencyKey" in fields,
    )


def _replacement(put: Put, read: ReadResult, w: Quorum = None, strict: bool | None = None) -> Request:
    """Returns a write that keeps the latest expiry of the values that it replaces, unless it has a time to live."""
    request = _write_request(put, w, strict)
    expires = max((version.expires or wire.NEVER for version in read.versions if version.value), default=wire.NEVER)
    if put.ttl is None and expires != wire.NEVER:
        request.headers["Aitta-Expires"] = format_datetime(expires.astimezone(timezone.utc), usegmt=True)
    request.query["return"] = "body"
    return request


def _batch_result(fields: dict[str, Any], result: dict[str, Any], is_repeated: bool) -> ReadResult | WriteResult | Decimal | AittaError:
    if fields["op"] == "get" and result["status"] in (200, 300, 404):
        return wire.has_fields() if "fields" in result else wire.to_result(wire.versions_of(result), result.get("context", "none"))
    if result["status"] < 400:
        return Decimal(b64decode(result["value"]).decode()) if fields["op"] == "add" else WriteResult(result.get("etag"), result["context"])
    error = refusal(result["problem"])
    is_unsure = fields["op"] != "get" and (is_repeated or is_indeterminate(error))
    return after_unknown_outcome(error, "idempotencyKey" in fields) if is_unsure else error


def _feed_events(reply: Reply, values: bool) -> Iterator[Change | Mark | None]:
    """Yields None for a heartbeat."""
    reply.attempt.max_silence, reply.attempt.receive_by = _FEED_SILENCE, math.inf
    partial = b""
    with wire.parsing():
        for chunk in reply.stream.stream(CHUNK_BYTES, decode_content=False):
            *lines, partial = (partial + chunk).split(b"\n")
            if len(partial) > MAX_ANSWER_BYTES:
                raise BadAnswerError(f"a line of the feed exceeds {MAX_ANSWER_BYTES} bytes; watch without values")
            for line in lines:
                if not line:
                    yield None
                elif "key" in (entry := json.loads(line)):
                    yield Change(wire.versions_of(entry) if values else (), wire.decode_key(entry["key"]), entry.get("deleted", False))
                else:
                    yield Mark(entry["cursor"])


class Client:
    """A thread-safe client of one cluster. One instance per program is enough, and it may be created before a fork.

    All times are in seconds. A quorum (`r`, `w`) is a number, "one", "quorum" or "all"; None selects the bucket's default.

    Args:
        nodes: The URLs of the nodes, as a list or separated by commas. The default is $AITTA_URL, or a local node.
        token: The access token. The default is $AITTA_TOKEN.
        ca: The PEM file of the authorities to trust, or a context. The default is $AITTA_TLS_CA, or the system's store.
        deadline: The time limit of a call, including its retries. Every method can override it.
        timeout: How long a node may work on one attempt.
        network_allowance: How much longer the client waits for the response, and for an abandoned write to expire.
    """

    def __init__(
        self, nodes: str | Sequence[str] | None = None, *, token: str | None = None,
        ca: str | os.PathLike[str] | ssl.SSLContext | None = None, deadline: float = 10, timeout: float = 2, network_allowance: float = 1,
    ) -> None:
        if nodes is None:
            nodes = os.environ.get("AITTA_URL") or "http://127.0.0.1:8080"
        urls = [url.strip() for url in (nodes.split(",") if isinstance(nodes, str) else nodes)]
        if not urls or min(deadline, timeout, network_allowance) <= 0:
            raise ValueError("a client needs at least one node, and a positive deadline, timeout and network_allowance")
        tls = ca if isinstance(ca, ssl.SSLContext) else None
        if not isinstance(ca, ssl.SSLContext) and any(url.startswith("https:") for url in urls):
            tls = ssl.create_default_context(cafile=ca or os.environ.get("AITTA_TLS_CA") or None)
        self._deadline = deadline
        self._transport = Transport(urls, os.environ.get("AITTA_TOKEN") if token is None else token, tls, timeout, network_allowance)

    def __enter__(self) -> "Client":
        return self

    def __exit__(self, *exception: object) -> None:
        self.close()

    def close(self) -> None:
        """Closes the connections. Calls in progress are not retried, and feeds end by their next heartbeat."""
        self._transport.close()

    def _call(self, deadline: float | None) -> Call:
        return Call(self._transport, self._deadline if deadline is None else deadline)

    def _write(self, request: Request, deadline: float | None) -> WriteResult:
        with self._call(deadline) as call:
            reply = call.send(request)
            with wire.parsing():
                return WriteResult(wire.etag_of(reply), reply.headers["Aitta-Context"])

    def get(self, bucket: str, key: Key, *, r: Quorum = None, strict: bool | None = None, deadline: float | None = None) -> ReadResult:
        """Returns `Found`, `Siblings` or `Missing`."""
        with self._call(deadline) as call:
            return wire.read_result(call.send(_read_request(bucket, key, r, strict)))

    def put(
        self, bucket: str, key: Key, value: Content, *, ttl: Ttl = None, context: str | None = None, if_match: str | None = None,
        if_absent: bool = False, once: bool | str = False, w: Quorum = None, strict: bool | None = None, deadline: float | None = None,
    ) -> WriteResult:
        """Replaces all acknowledged versions, or only those that `context` covers. The context "none" adds a sibling.

        `if_match` (an ETag), `if_absent` and `once` need a strong bucket. `once` is an idempotency key, or True to
        generate one. A conditional write always has one.
        """
        put = Put(bucket, key, value, ttl=ttl, context=context, if_match=if_match, if_absent=if_absent, once=once)
        return self._write(_write_request(put, w, strict), deadline)

    def delete(
        self, bucket: str, key: Key, *, context: str | None = None, if_match: str | None = None, once: bool | str = False,
        w: Quorum = None, strict: bool | None = None, deadline: float | None = None,
    ) -> WriteResult:
        """Deletes a key, with the options of `put`. In an eventual bucket, a concurrent write survives the delete."""
        return self._write(_write_request(Delete(bucket, key, context=context, if_match=if_match, once=once), w, strict), deadline)

    def update(
        self, bucket: str, key: Key, merge: Callable[[ReadResult], Content | None], *, ttl: Ttl = None, once: bool = False,
        r: Quorum = None, w: Quorum = None, strict: bool | None = None, deadline: float | None = None,
    ) -> ReadResult:
        """Reads a key, writes `merge(read)` without losing concurrent writes, and returns the key's new state.

        `merge` must be idempotent, because it runs again on any siblings that the write leaves, and then sees its own
        result. If it returns None, nothing is written. The value keeps its expiry unless `ttl` is given.
        """
        with self._call(deadline) as call:
            read, merges = None, 0
            while True:
                read = read or wire.read_result(call.send(_read_request(bucket, key, r, strict)))
                if (merged := merge(read)) is None:
                    return read
                merges += 1
                put = Put(bucket, key, merged, ttl=ttl, context=read.context, once=bool(once))
                try:
                    read = wire.read_result(call.send(_replacement(put, read, w, strict)))
                except RefusedError as error:
                    _pause_if_outdated(call, error, merges)
                    read = None
                    continue
                if not isinstance(read, Siblings) or merges >= _MAX_MERGES or not call.pause(0):
                    return read

    def compare_and_update(
        self, bucket: str, key: Key, change: Callable[[Value | None], Content | None], *, ttl: Ttl = None,
        once: bool | str = False, deadline: float | None = None,
    ) -> ReadResult:
        """Atomically replaces a value in a strong bucket with `change(value)`, and returns the key's new state.

        `change` gets None for a missing key, and runs again if another client wrote first. If it returns None, nothing
        is written. The value keeps its expiry unless `ttl` is given.
        """
        with self._call(deadline) as call:
            rounds = 0
            while True:
                read = wire.read_result(call.send(_read_request(bucket, key, None, None)))
                if (changed := change(read.single())) is None:
                    return read
                rounds += 1
                etag = read.etag if isinstance(read, Found) else None
                put = Put(bucket, key, changed, ttl=ttl, if_match=etag, if_absent=etag is None, once=once)
                try:
                    return wire.read_result(call.send(_replacement(put, read)))
                except RefusedError as error:
                    _pause_if_outdated(call, error, rounds)

    def increment(
        self, bucket: str, key: Key, amount: int | Decimal = 1, *, ttl: Ttl = None, once: bool | str = False, deadline: float | None = None,
    ) -> Decimal:
        """Adds to a counter in a strong bucket, and returns the sum. Retries share an idempotency key, which `once` can name."""
        with self._call(deadline) as call:
            reply = call.send(_write_request(Increment(bucket, key, amount, ttl=ttl, once=once)))
            with wire.parsing():
                return Decimal(reply.body.decode())

    def batch(
        self, operations: Iterable[Get | Put | Delete | Increment], *, atomic: bool = False,
        r: Quorum = None, w: Quorum = None, strict: bool | None = None, deadline: float | None = None,
    ) -> list[ReadResult | WriteResult | Decimal | AittaError]:
        """Sends up to 1000 operations at once, and returns for each its result or its error.

        An operation that fails on its own is not retried. An `atomic` batch raises the error instead, and changes nothing.
        """
        with self._call(deadline) as call:
            described = [
                _describe(one) | ({"value": b64encode(wire.to_value(one.value).data).decode()} if isinstance(one, Put) else {})
                for one in operations
            ]
            if not described:
                return []
            writes = [fields for fields in described if fields["op"] != "get"]
            if atomic:
                for fields in writes:
                    fields.setdefault("idempotencyKey", str(uuid.uuid4()))
            repeats_a_key = len({(fields["bucket"], fields["key"]) for fields in writes}) < len(writes)
            reply = call.send(Request(
                "POST", "/v1/batch", {"atomic": wire.flag(atomic or None), "r": r, "w": w, "strict": wire.flag(strict)},
                {"Content-Type": "application/json"}, json.dumps({"operations": described}).encode(),
                writes=bool(writes), repeatable=all(map(_is_repeatable, writes)), deduplicated=atomic,
                serial=repeats_a_key and not all("idempotencyKey" in fields for fields in writes),
                timeout_factor=1 + len(described) / 100,
            ))
            with wire.parsing():
                pairs = zip(described, json.loads(reply.body)["results"], strict=True)
                results = [_batch_result(fields, result, reply.is_repeated) for fields, result in pairs]
            if any(isinstance(result, AittaError) and result.may_have_taken_effect for result in results):
                call.abandon(reply.attempt)
            return results

    def watch(
        self, bucket: str, *, since: str = "now", prefix: Key = "", values: bool = False, part: str | None = None, wait: bool = True,
    ) -> Generator[Change | Mark | Reset, None, None]:
        """Follows the changes of a bucket, at least once each, and resumes on another node after a failure.

        The feed opens, within the client's deadline, when the iteration starts. From then on it reconnects without limit.

        Args:
            since: "now", "0" to start with every existing key, or the cursor of a `Mark`.
            part: One part of the keys, such as "3/32". A cluster with more than 256 ranges needs one feed per part.
            wait: If False, the feed ends once it has caught up.
        """
        path = wire.bucket_path(bucket) + "/changes"
        query = {"prefix": wire.key_bytes(prefix) or None, "values": wire.flag(values), "part": part, "wait": "1h" if wait else None}
        has_begun, failures = False, 0
        while not (has_begun and self._transport.closed.wait(backoff(failures))):
            failures += 1
            try:
                reply = self._call(None).send(
                    Request("GET", path, query | {"since": since}, {"Accept": "application/x-ndjson"}, streams=True))
            except AittaError as error:
                if isinstance(error, RefusedError) and error.type == "cursor-expired":
                    since = "0"
                    yield Reset()
                elif not has_begun or isinstance(error, RefusedError) and error.status < 500 and error.status not in (408, 429):
                    raise
                has_begun = True
                continue
            has_begun = True
            try:
                for count, event in enumerate(_feed_events(reply, values)):
                    if self._transport.closed.is_set():
                        return
                    if count:  # Even a feed that fails at once sends its first cursor.
                        failures = 0
                    if isinstance(event, Mark):
                        since = event.cursor
                    if event:
                        yield event
                if not wait:
                    return
            except NETWORK_ERRORS:
                self._transport.report(reply.node, True)
            finally:
                if reply.stream:
                    reply.stream.close()

    def list(
        self, bucket: str, *, prefix: Key = "", after: Key = "", values: bool = False, strict: bool | None = None,
        page_size: int | None = None, deadline: float | None = None,
    ) -> Iterator[ListedKey]:
        """Yields the keys of a bucket in byte order. The deadline applies to each page."""
        query = {
            "prefix": wire.key_bytes(prefix) or None, "include": "value" if values else None,
            "strict": wire.flag(strict), "limit": page_size,
        }
        position = {"after": wire.key_bytes(after) or None}
        while True:
            reply = self._call(deadline).send(Request("GET", wire.bucket_path(bucket) + "/keys", query | position))
            with wire.parsing():
                page = json.loads(reply.body)
                entries = [entry if values else {"key": entry} for entry in page["keys"]]
                keys = [ListedKey(wire.versions_of(entry), wire.decode_key(entry["key"])) for entry in entries]
            yield from keys
            if not page.get("next"):
                return
            position = {"cursor": page["next"]}


def _pause_if_outdated(call: Call, error: RefusedError, rounds: int) -> None:
    """Raises the error unless other writers have outdated the read. The random pause keeps them from colliding again."""
    is_outdated = error.type == "precondition-failed" and not error.may_have_taken_effect
    is_crowded = error.type == "too-many-siblings" and rounds < _MAX_MERGES
    if not (is_outdated or is_crowded) or not call.pause(random.uniform(0, min(0.1, 0.004 * rounds))):
        raise error

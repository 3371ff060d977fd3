"""Converts between Python's types and the formats of the HTTP API."""

import json
import re
from base64 import b64decode
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import datetime, timedelta, timezone
from email.utils import parsedate_to_datetime
from typing import Any
from urllib.parse import quote, unquote

from ._errors import AittaError, BadAnswerError
from ._results import Found, Missing, ReadResult, Siblings, Value, Version
from ._transport import Reply

NEVER = datetime.max.replace(tzinfo=timezone.utc)


def bucket_path(bucket: str) -> str:
    if not re.fullmatch(r"(?!\.)[A-Za-z0-9._-]{1,128}", bucket):
        raise ValueError(f"a bucket name has 1 to 128 characters from A-Z a-z 0-9 . _ - and no leading dot, but is {bucket!r}")
    return f"/v1/buckets/{bucket}"


def key_bytes(key: str | bytes) -> bytes:
    """As in file names, the surrogates U+DC80 to U+DCFF stand for bytes that are not UTF-8."""
    if isinstance(key, bytes):
        return key
    if not isinstance(key, str):
        raise TypeError(f"a key must be str or bytes, but is {type(key).__name__}")
    data = key.encode(errors="surrogateescape")
    if data.decode(errors="surrogateescape") != key:
        raise ValueError("the surrogates in this key would turn it into another key; pass bytes instead")
    return data


def encode_key(key: str | bytes) -> str:
    data = key_bytes(key)
    if not 1 <= len(data) <= 1024:
        raise ValueError(f"a key must have 1 to 1024 bytes, but has {len(data)}")
    return "%2E" * len(data) if data in (b".", b"..") else quote(data, safe="")


def decode_key(text: str) -> str:
    return unquote(text, errors="surrogateescape")


def to_value(value: Value | bytes | str) -> Value:
    if isinstance(value, str):
        return Value(value.encode(), "text/plain; charset=utf-8")
    if isinstance(value, bytes):
        return Value(value)
    if not isinstance(value, Value):
        raise TypeError(f"a value must be bytes, str or Value, but is {type(value).__name__}; for JSON, use Value.of_json")
    return value


def duration(ttl: float | timedelta | None) -> str | None:
    if ttl is None:
        return None
    return f"{round((ttl.total_seconds() if isinstance(ttl, timedelta) else ttl) * 1000)}ms"


def flag(value: bool | None) -> str | None:
    return None if value is None else "true" if value else "false"


@contextmanager
def parsing() -> Iterator[None]:
    try:
        yield
    except (ValueError, LookupError, TypeError, AttributeError, ArithmeticError) as error:
        raise BadAnswerError(f"the response is malformed ({type(error).__name__}); does the URL lead to an Aitta node?") from error


def etag_of(reply: Reply) -> str | None:
    return reply.headers.get("ETag", "").strip('"') or None


def versions_of(entry: dict[str, Any]) -> tuple[Version, ...]:
    """Parses the versions in a list of siblings, a batch result, a listing or a feed."""
    return tuple(
        Version(
            None if one.get("deleted")
            else Value(b64decode(one["value"]), one.get("contentType", Value.content_type), one.get("contentEncoding")),
            one.get("etag"),
            datetime.fromisoformat(one["expires"].replace("Z", "+00:00")) if "expires" in one else None,
        )
        for one in entry.get("siblings", [entry] if "value" in entry else [])
    )


def to_result(versions: tuple[Version, ...], context: str) -> ReadResult:
    values = {version.value for version in versions}
    if values <= {None}:
        return Missing((), context)
    if len(values) > 1:
        return Siblings(versions, context)
    return Found((max(versions, key=lambda version: version.expires or NEVER),), context)


def has_fields() -> AittaError:
    return AittaError("the key holds an object with fields, such as a map, which this client cannot read; use the HTTP API")


def read_result(reply: Reply) -> ReadResult:
    headers = reply.headers
    if "Aitta-Kind" in headers:
        raise has_fields()
    with parsing():
        versions = versions_of(json.loads(reply.body)) if reply.status == 300 else ()
        if reply.status == 200:
            value = Value(reply.body, headers.get("Content-Type", Value.content_type), headers.get("Content-Encoding"))
            expires = parsedate_to_datetime(headers["Aitta-Expires"]) if "Aitta-Expires" in headers else None
            versions = (Version(value, etag_of(reply), expires),)
        return to_result(versions, headers["Aitta-Context"])

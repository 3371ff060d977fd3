"""Values, and the results of calls."""

import json
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from ._errors import SiblingsError


@dataclass(frozen=True)
class Value:
    """Bytes with their content headers. The client never decompresses them."""

    data: bytes = field(repr=False)
    content_type: str = "application/octet-stream"
    content_encoding: str | None = None

    @staticmethod
    def of_json(document: Any) -> "Value":
        return Value(json.dumps(document, separators=(",", ":"), allow_nan=False).encode(), "application/json")

    def text(self) -> str:
        return self.data.decode()

    def json(self) -> Any:
        return json.loads(self.data)


@dataclass(frozen=True)
class Version:
    """One version of a key. `value` is None if the version is a delete, or has expired."""

    value: Value | None
    etag: str | None
    expires: datetime | None


@dataclass(frozen=True)
class _Versions:
    versions: tuple[Version, ...]

    @property
    def values(self) -> list[Value]:
        """The distinct live values, in no particular order."""
        return list(dict.fromkeys(version.value for version in self.versions if version.value))


@dataclass(frozen=True)
class ReadResult(_Versions):
    """`Found`, `Siblings` or `Missing`. A write with this `context` replaces exactly the versions that were read."""

    context: str

    @property
    def has_delete(self) -> bool:
        """Whether a delete is concurrent with the live values. An expired sibling looks the same."""
        return any(version.value is None for version in self.versions)

    def single(self) -> Value | None:
        """Returns the value, or None if the key is missing. Raises `SiblingsError` if the key has siblings."""
        if isinstance(self, Siblings):
            raise SiblingsError(f"the key has {len(self.versions)} concurrent versions; merge its values with update()")
        return self.versions[0].value if self.versions else None


class Found(ReadResult):
    """The key has one value. Versions with equal content, which a retry can leave, count as one."""

    @property
    def value(self) -> Value:
        return self.values[0]

    @property
    def etag(self) -> str | None:
        return self.versions[0].etag


class Siblings(ReadResult):
    """The key has concurrent versions, which the application must merge."""


class Missing(ReadResult):
    """The key was never written, was deleted, or has expired."""


@dataclass(frozen=True)
class WriteResult:
    etag: str | None
    context: str


@dataclass(frozen=True)
class ListedKey(_Versions):
    """An entry of a listing. It has `versions` only if values were requested."""

    key: str


@dataclass(frozen=True)
class Change(ListedKey):
    """A feed reports that a key was written or deleted."""

    deleted: bool


@dataclass(frozen=True)
class Mark:
    """The position of a feed after all preceding changes. To resume there, pass `cursor` as `since`."""

    cursor: str


@dataclass(frozen=True)
class Reset:
    """The cursor has expired, so the feed starts from scratch. Discard any copy of the bucket."""

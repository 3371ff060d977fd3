"""A client for Aitta, the distributed key-value store. Start with `Client`."""

from ._client import Client, Delete, Get, Increment, Put
from ._errors import (
    AittaError, BadAnswerError, NoAnswerError, PreconditionFailedError, QuorumNotMetError, QuotaExceededError,
    RefusedError, SiblingsError, StrongBucketRequiredError,
)
from ._results import Change, Found, ListedKey, Mark, Missing, ReadResult, Reset, Siblings, Value, Version, WriteResult

__all__ = [
    "AittaError", "BadAnswerError", "Change", "Client", "Delete", "Found", "Get", "Increment", "ListedKey", "Mark",
    "Missing", "NoAnswerError", "PreconditionFailedError", "Put", "QuorumNotMetError", "QuotaExceededError",
    "ReadResult", "RefusedError", "Reset", "Siblings", "SiblingsError", "StrongBucketRequiredError", "Value",
    "Version", "WriteResult",
]

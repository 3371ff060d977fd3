"""The exceptions of the client. An invalid argument raises `ValueError` or `TypeError` instead."""

from typing import Any


class AittaError(Exception):
    """A call failed. If `may_have_taken_effect` is true, its write might have been applied anyway."""

    may_have_taken_effect = False


class NoAnswerError(AittaError):
    """No node responded in time, or the response was lost and the write cannot be repeated safely."""


class BadAnswerError(AittaError):
    """The response is not what the client expects from Aitta, for example because a proxy sent it."""


class SiblingsError(AittaError):
    """`single()` was called although the key has concurrent versions."""


class RefusedError(AittaError):
    """The cluster rejected the request. `type` names the problem, such as "forbidden", and `problem` is its document."""

    status: int
    type: str
    problem: dict[str, Any]


class QuorumNotMetError(RefusedError):
    """Too few replicas responded in time."""


class PreconditionFailedError(RefusedError):
    """The condition of a write did not hold."""


class QuotaExceededError(RefusedError):
    """A quota of the bucket is reached."""


class StrongBucketRequiredError(RefusedError):
    """The operation needs a strong bucket, but the bucket is eventual."""


def refusal(problem: dict[str, Any]) -> RefusedError:
    name = problem["type"].removeprefix("/problems/")
    error = {
        "quorum-not-met": QuorumNotMetError,
        "precondition-failed": PreconditionFailedError,
        "quota-exceeded": QuotaExceededError,
        "strong-bucket-required": StrongBucketRequiredError,
    }.get(name, RefusedError)(f"{problem['status']} {name}: {problem.get('detail')}")
    error.status, error.type, error.problem = int(problem["status"]), name, problem
    return error


def is_indeterminate(error: AittaError) -> bool:
    """Returns whether a write that was sent, and that failed with this error, might have been applied."""
    if isinstance(error, RefusedError):
        return error.status >= 500 and error.type not in ("busy", "not-ready", "quota-exceeded")
    return True


def after_unknown_outcome(error: AittaError, has_idempotency_key: bool) -> AittaError:
    """Marks the error of a write of which an attempt might have been applied, unless the error proves otherwise."""
    # With an idempotency key, the node would have replayed an earlier success instead of checking the condition.
    is_disproved = isinstance(error, PreconditionFailedError) and has_idempotency_key
    error.may_have_taken_effect = not is_disproved and not isinstance(error, StrongBucketRequiredError)
    return error

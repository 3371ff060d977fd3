// The errors of a call. Invalid arguments cause a TypeError instead, before anything is sent.

export class AittaError extends Error {
  name = 'AittaError';
  mayHaveTakenEffect = false;
  isTemporary = false;
}

export class NoAnswerError extends AittaError {
  name = 'NoAnswerError';
  isTemporary = true;
}

export class BadAnswerError extends AittaError {
  name = 'BadAnswerError';
}

export class SiblingsError extends AittaError {
  name = 'SiblingsError';
}

export class RefusedError extends AittaError {
  name = 'RefusedError';

  constructor(problem) {
    super(problem.detail ?? problem.title);
    this.problem = problem;
    this.status = problem.status;
    this.type = problem.type.replace('/problems/', '');
  }
}

export class PreconditionFailedError extends RefusedError {
  name = 'PreconditionFailedError';
}

export class QuorumNotMetError extends RefusedError {
  name = 'QuorumNotMetError';
}

export class QuotaExceededError extends RefusedError {
  name = 'QuotaExceededError';
}

export class StrongBucketRequiredError extends RefusedError {
  name = 'StrongBucketRequiredError';
}

const REFUSALS = new Map([
  ['/problems/precondition-failed', PreconditionFailedError],
  ['/problems/quorum-not-met', QuorumNotMetError],
  ['/problems/quota-exceeded', QuotaExceededError],
  ['/problems/strong-bucket-required', StrongBucketRequiredError],
]);

/** Converts a problem document (RFC 9457) into an error. */
export const refusal = (problem) => new (REFUSALS.get(problem.type) ?? RefusedError)(problem);

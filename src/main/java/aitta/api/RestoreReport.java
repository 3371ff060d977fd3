package aitta.api;

/**
 * Result of one batch of a restore: {@code POST /v1/cluster/restore}.
 *
 * @param covered number of keys whose saved values are hidden by newer versions or tombstones
 */
public record RestoreReport(int covered) {}

package aitta.client;

import org.jspecify.annotations.Nullable;

/**
 * The result of an acknowledged write.
 *
 * @param etag the ETag of the new version, without quotes; null for a delete
 * @param context the causal context that covers exactly the new version and the versions it
 *     superseded. Pass it to {@link WriteOptions#after} to write again without reading first.
 */
public record WriteResult(@Nullable String etag, String context) {}

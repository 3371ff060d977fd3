package aitta.server.frontend.http.object;

import aitta.core.request.Request;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.response.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Handles the {@code Idempotency-Key} header, with which a strong bucket deduplicates retried
 * writes.
 */
final class IdempotencyKey {
  private IdempotencyKey() {}

  /**
   * Validates the header for a write to the given bucket.
   *
   * @return the idempotency key, or an empty string if there is none
   */
  static String of(@Nullable String sent, BucketProperties bucket) throws Refusal {
    if (sent == null) {
      return "";
    }
    if (!bucket.strong()) {
      throw Refusal.invalid(
          "header Idempotency-Key requires a bucket with \"consistency\":\"strong\";"
              + " an eventual bucket cannot deduplicate retries, so omit the header");
    }
    return checked(sent);
  }

  /**
   * Gives each batch operation that has no idempotency key a key derived from the header value and
   * the operation's index.
   */
  static List<BatchItem> forEach(@Nullable String sent, List<BatchItem> operations) throws Refusal {
    if (sent == null) {
      return operations;
    }
    String prefix = checked(sent) + ' ';
    List<BatchItem> all = new ArrayList<>(operations.size());
    for (BatchItem one : operations) {
      Map<String, String> fields = new HashMap<>(one.fields());
      byte[] name = (prefix + all.size()).getBytes(StandardCharsets.US_ASCII);
      fields.putIfAbsent("idempotencyKey", UUID.nameUUIDFromBytes(name).toString());
      all.add(new BatchItem(one.kind(), one.part(), fields));
    }
    return all;
  }

  private static String checked(String sent) throws Refusal {
    boolean isVisible = sent.chars().allMatch(one -> one > ' ' && one < 127);
    if (!isVisible || sent.isEmpty() || sent.length() > Request.Write.MAX_ID) {
      throw Refusal.invalid(
          "header Idempotency-Key must have 1 to "
              + Request.Write.MAX_ID
              + " visible ASCII characters, such as a random UUID");
    }
    return sent;
  }
}

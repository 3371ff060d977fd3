package aitta.server.frontend.http.object;

import aitta.core.quorum.Request;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.response.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Header {@code Idempotency-Key} of a write, by which a strong bucket knows a repeated one. */
final class IdempotencyKey {
  private IdempotencyKey() {}

  /**
   * Reads the header.
   *
   * @param sent null where there is none
   * @return empty for none
   */
  static String of(String sent, BucketProperties bucket) throws Refusal {
    if (sent == null) {
      return "";
    }
    if (!bucket.strong()) {
      throw Refusal.invalid(
          "header Idempotency-Key is for buckets with \"consistency\":\"strong\"; in this one a"
              + " repeated write is done again, so send it without");
    }
    return checked(sent);
  }

  /**
   * Gives each write of a batch that has none an id that follows from the header.
   *
   * @param sent null where there is none
   */
  static List<BatchItem> forEach(String sent, List<BatchItem> operations) throws Refusal {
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
              + " visible characters of ASCII, such as a random UUID");
    }
    return sent;
  }
}

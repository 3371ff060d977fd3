package aitta.fuzz;

import aitta.core.codec.Hashes;
import aitta.core.codec.KeyedChecksum;
import aitta.core.codec.Output;
import aitta.server.frontend.http.syntax.Cursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fuzzes the cursors of listings, fields and feeds, and causal contexts. The first byte of an input
 * selects a request. The other bytes are the content of its token, which gets valid checksums.
 */
class TokenFuzzTest extends FuzzTest {
  private static final String BUCKETS = "/v1/buckets/";
  private static final int FEED_CHECKSUMS = KeyedChecksum.BYTES + Integer.BYTES;

  private final List<Use> uses = new ArrayList<>();
  private final List<String> seeds = new ArrayList<>();
  private NodeUnderTest node;
  private KeyedChecksum secret;

  private interface Use {
    boolean accepts(byte[] content) throws IOException;
  }

  @Override
  protected void open(Path directory) throws IOException {
    node = new NodeUnderTest(directory);
    secret = new KeyedChecksum(node.node.context().view().get().secrets().get(0));
    page("/v1/buckets?limit=1");
    page(BUCKETS + "barn/keys?limit=1&strict=true");
    page(BUCKETS + "redis-0/keys?limit=1&include=value");
    add(
        content -> node.accepts("GET /v1/conflicts?cursor=" + Cursor.encode(text(content)), ""),
        "");
    for (String kind : List.of("map", "set", "ranking", "list", "stream")) {
      page(BUCKETS + "redis-0/keys/" + kind + "/" + kind + "?limit=1");
    }
    page(BUCKETS + "redis-0/keys/ranking/ranking?limit=1&order=lowest");
    page(BUCKETS + "redis-0/keys/ranking/ranking?limit=1&order=highest");
    page(BUCKETS + "redis-0/keys/stream/stream?limit=4");
    feed("barn");
    feed("redis-0");
    context("PUT", "barn", "oats");
    context("DELETE", "barn", "rye");
    context("PUT", "redis-0", "value");
  }

  private void page(String target) throws IOException {
    byte[] cursor = token(target, "\"next\":\"");
    add(
        content -> node.accepts("GET " + target + "&cursor=" + Cursor.encode(text(content)), ""),
        text(cursor).substring(1 + Integer.BYTES));
  }

  private void feed(String bucket) throws IOException {
    String target = BUCKETS + bucket + "/changes?since=";
    byte[] cursor = token(target + "now", "\"cursor\":\"");
    add(
        content -> {
          byte[] signed = signed("\0" + bucket + "\0", content);
          int crc = Hashes.crc32c(new Output(64).putString(bucket).putRaw(signed).toBytes());
          byte[] whole = ByteBuffer.allocate(signed.length + 4).put(signed).putInt(crc).array();
          return node.accepts("GET " + target + base64(whole), "");
        },
        text(Arrays.copyOf(cursor, cursor.length - FEED_CHECKSUMS)));
  }

  private void context(String method, String bucket, String key) throws IOException {
    String target = BUCKETS + bucket + "/keys/" + key;
    byte[] context = token(target, "Aitta-Context: ");
    add(
        content -> {
          String token = base64(signed(bucket + "\0\0" + (char) key.length() + key, content));
          return node.accepts(method + " " + target + "\nAitta-Context: " + token, "");
        },
        text(Arrays.copyOf(context, context.length - KeyedChecksum.BYTES)));
  }

  private void add(Use use, String seed) {
    seeds.add((char) uses.size() + seed);
    uses.add(use);
  }

  /** Reads a resource, and returns the decoded token that follows a label in the response. */
  private byte[] token(String target, String label) throws IOException {
    String response = node.send("GET " + target, "");
    Matcher token = Pattern.compile(label + "([\\w-]+)").matcher(response);
    if (!token.find()) {
      throw new AssertionError("the response for " + target + " has no token: " + response);
    }
    return Base64.getUrlDecoder().decode(token.group(1));
  }

  private byte[] signed(String subject, byte[] content) {
    byte[] checksum = KeyedChecksum.end(secret.begin(), bytes(subject + text(content)));
    return bytes(text(content) + text(checksum));
  }

  private static String base64(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  @Override
  protected List<String> seeds() {
    return seeds;
  }

  @Override
  protected boolean run(byte[] input) throws IOException {
    return input.length > 0
        && uses.get((input[0] & 0xff) % uses.size())
            .accepts(Arrays.copyOfRange(input, 1, input.length));
  }

  @Override
  protected void close() throws IOException {
    node.close();
  }
}

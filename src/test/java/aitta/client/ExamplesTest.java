package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.BucketProperty;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ExamplesTest {
  private static final Pattern SHOWN = Pattern.compile("(?s)<pre>\\{@code(.*?)\\}</pre>");

  private final Examples examples = new Examples();

  @Test
  void codeSamplesInTheClientJavadocMatchTheTestedExamples() throws IOException {
    String code = squeezed(Files.readString(Path.of("src/test/java/aitta/client/Examples.java")));
    String client = Files.readString(Path.of("src/main/java/aitta/client/AittaClient.java"));
    Matcher shown = SHOWN.matcher(client);
    int found = 0;
    while (shown.find()) {
      String text = shown.group(1).replaceAll("(?m)^ \\* ?", "");
      if (text.contains("try (")) {
        continue; // The introductory example is covered by
        // introductoryExampleCanPutGetAndDeleteAKey.
      }
      assertThat(code).contains(squeezed(text));
      found++;
    }
    assertThat(found).isEqualTo(2);
  }

  @Test
  void codeSamplesOnTheExamplesDocPageMatchTheTestedExamples() throws IOException {
    String code = squeezed(Files.readString(Path.of("src/test/java/aitta/client/Examples.java")));
    String page = Files.readString(Path.of("src/site/markdown/examples.md"));
    assertThat(Pattern.compile("(?s)```java\n(.*?)```").matcher(page).results())
        .hasSize(7)
        .allSatisfy(shown -> assertThat(code).contains(squeezed(shown.group(1))));
  }

  @Test
  void codeSampleOnTheJavaClientDocPageMatchesTheTestedExample() throws IOException {
    String code = squeezed(Files.readString(Path.of("src/test/java/aitta/client/Examples.java")));
    String page = Files.readString(Path.of("src/site/markdown/java-client.md"));
    assertThat(
            Pattern.compile("(?s)```java\n((?:boolean book|record Metrics).*?)```")
                .matcher(page)
                .results())
        .hasSize(2)
        .allSatisfy(shown -> assertThat(code).contains(squeezed(shown.group(1))));
  }

  @Test
  void tracingSampleOnTheJavaClientDocPageMatchesTheShopExample() throws IOException {
    String code = Files.readString(Path.of("src/examples/shop/src/main/java/shop/Tracing.java"));
    String page = Files.readString(Path.of("src/site/markdown/java-client.md"));
    assertThat(Pattern.compile("(?s)```java\n(static KeyOperations.*?)```").matcher(page).results())
        .hasSize(1)
        .allSatisfy(shown -> assertThat(squeezed(code)).contains(squeezed(shown.group(1))));
  }

  @Test
  void clusterFixtureOnTheTestingDocPageMatchesTheShopExample() throws IOException {
    Path fixture = Path.of("src/examples/shop/src/test/java/shop/ThrowawayCluster.java");
    String code = Files.readString(fixture);
    String page = Files.readString(Path.of("src/site/markdown/testing.md"));
    assertThat(Pattern.compile("(?s)(final class ThrowawayCluster .*?)```").matcher(page).results())
        .hasSize(1)
        .allSatisfy(shown -> assertThat(squeezed(code)).endsWith(squeezed(shown.group(1))));
  }

  private static String squeezed(String code) {
    return code.replaceAll("\\bpublic ", "").replaceAll("\\s+", "");
  }

  @Test
  void introductoryExampleCanPutGetAndDeleteAKey() {
    try (MemoryCluster cluster = new MemoryCluster(3);
        AittaClient client = TestClients.of(cluster.urls())) {
      Key rye = Key.of("barn", "rye");
      client.put(rye, Value.text("twelve sacks"));
      assertThat(client.get(rye).single().map(Value::asText)).contains("twelve sacks");
      client.delete(rye);
      assertThat(client.get(rye)).isInstanceOf(ReadResult.Missing.class);
    }
  }

  @Test
  void shoppingCartExampleKeepsTheItemsAddedByConcurrentWriters() {
    try (MemoryCluster cluster = new MemoryCluster(1);
        AittaClient client = TestClients.of(cluster.urls())) {
      Key cart = Key.of("carts", "anna");
      examples.addToCart(client, cart, "rye");
      client.put(cart, Value.text("rye\noats"), WriteOptions.DEFAULT.beside());
      client.put(cart, Value.text("barley"), WriteOptions.DEFAULT.beside());
      assertThat(examples.articles(client, cart)).containsExactly("barley", "oats", "rye");
      examples.addToCart(client, cart, "flax");
      assertThat(client.get(cart).single().map(Value::asText)).contains("barley\nflax\noats\nrye");
      examples.removeFromCart(client, cart, "oats");
      assertThat(examples.articles(client, cart)).containsExactly("barley", "flax", "rye");
    }
  }

  @Test
  void sessionStoreExampleCanSaveRenewAndDeleteASession() {
    try (MemoryCluster cluster = new MemoryCluster(1);
        AittaClient client = TestClients.of(cluster.urls())) {
      examples.prepareSessions(client);
      assertThat(client.buckets().properties("sessions").isStrong()).isTrue();
      assertThat(client.buckets().properties("sessions").get(BucketProperty.TTL)).isEqualTo("30m");
      examples.saveSession(client, "42", "anna");
      assertThat(examples.useSession(client, "42")).contains("anna");
      assertThat(cluster.requests("POST")).hasSize(1);
      client.delete(Key.of("sessions", "42"));
      assertThat(examples.useSession(client, "42")).isEmpty();
    }
  }
}

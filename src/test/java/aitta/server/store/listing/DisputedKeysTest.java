package aitta.server.store.listing;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DisputedKeysTest {
  private static final Version VALUE =
      new Version(new Dot(1, 2), 9, false, false, 0, "a/b", "", new byte[] {7});
  private static final Siblings WRITTEN = Siblings.EMPTY.write(Context.EMPTY, VALUE);
  private static final Siblings DELETED =
      Siblings.EMPTY.write(Context.EMPTY, Version.tombstone(new Dot(1, 3), 9, false));

  private static ListOutcome settle(Show show, Map<String, Outcome> reads, String... names) {
    ListRequest request =
        new ListRequest(show, "b\0", "b\1", 10, 1 << 20, false, Duration.ofSeconds(1));
    List<ListEntry> entries =
        List.of(names).stream()
            .map(name -> new ListEntry("b\0" + name, List.of(), List.of()))
            .toList();
    return new DisputedKeys(
            request,
            read -> {
              assertThat(((Request.Read) read).strict()).isTrue();
              return CompletableFuture.completedFuture(reads.get(read.key().encodedName()));
            },
            request::timeout,
            1)
        .resolve(new ListOutcome.Page(entries, "b\0z"), Set.of("b\0written", "b\0deleted"))
        .toCompletableFuture()
        .join();
  }

  private static Outcome read(Siblings found) {
    return new Outcome.ReadDone(found, 2, 3, false);
  }

  @Test
  void quorumReadDecidesWhetherAKeyIsListedWhenReplicasDisagree() {
    Map<String, Outcome> reads = Map.of("written", read(WRITTEN), "deleted", read(DELETED));
    ListOutcome.Page names = (ListOutcome.Page) settle(Show.KEYS, reads, "a", "deleted", "written");
    assertThat(names.entries()).extracting(ListEntry::name).containsExactly("b\0a", "b\0written");
    assertThat(names.next()).isEqualTo("b\0z");
    ListOutcome.Page values = (ListOutcome.Page) settle(Show.VALUES, reads, "written");
    assertThat(values.entries().get(0).versions()).containsExactly(VALUE);
  }

  @Test
  void listingFailsIfTheQuorumReadOfAKeyFails() {
    Map<String, Outcome> reads = Map.of("written", new Outcome.QuorumNotMet(2, 1, "few"));
    assertThat(settle(Show.KEYS, reads, "a", "written")).isInstanceOf(ListOutcome.Incomplete.class);
  }
}

package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.core.strong.row.RangePages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ListingTest {
  private final DecidedRows decided = new DecidedRows();

  @BeforeEach
  void write() {
    decided.run(objects -> {
      objects.setValue(Key.of("a", "x"), new byte[3], ObjectStore.NEVER);
      objects.setValue(Key.of("b", "k1"), new byte[5], ObjectStore.NEVER);
      objects.fields(Key.of("b", "k2"), ObjectType.MAP).put(new byte[] {'f'}, new byte[9]);
      objects.setValue(Key.of("b", "l"), new byte[7], decided.millis + 10);
    });
  }

  @Test
  void paginationReturnsEachKeyOnceInOrder() {
    List<String> names = new ArrayList<>();
    ListOutcome.Page page = list(Show.KEYS, "b\0", "b\u0001", 1);
    while (page.next() != null) {
      page.entries().forEach(entry -> names.add(entry.name()));
      page = list(Show.KEYS, page.next(), "b\u0001", 1);
    }
    page.entries().forEach(entry -> names.add(entry.name()));
    assertThat(names).containsExactly("b\0k1", "b\0k2", "b\0l");
    assertThat(list(Show.KEYS, "b\0k", ListRequest.prefixEnd("b\0k"), 10).entries()).hasSize(2);
  }

  @Test
  void listedKeysIncludeTheirValueDataTypeAndExpiry() {
    List<ListEntry> entries = list(Show.VALUES, "b\0", "b\u0001", 10).entries();
    assertThat(entries.get(0).versions().get(0).value()).hasSize(5);
    assertThat(entries.get(1).kind()).isEqualTo(PartKind.MAP);
    assertThat(entries.get(2).versions().get(0).expiresAtMillis()).isEqualTo(decided.millis + 10);
    assertThat(list(Show.META, "b\0l", "", 10).entries().get(0).sizes()).containsExactly(7L);
  }

  @Test
  void bucketsAreListedWithExactSizes() {
    assertThat(list(Show.BUCKETS, "", "", 10).entries())
        .extracting(ListEntry::name)
        .containsExactly("a", "b");
    assertThat(list(Show.SIZES, "b", "", 10).entries())
        .containsExactly(new ListEntry("b\0", List.of(), List.of(3L, 22L, 0L, 0L)));
  }

  @Test
  void expiredObjectsAreNeitherListedNorCounted() {
    decided.millis += 10;
    assertThat(list(Show.KEYS, "b\0l", "", 10).entries()).isEmpty();
    assertThat(list(Show.SIZES, "b", "", 10).entries().get(0).sizes())
        .containsExactly(2L, 15L, 0L, 0L);
  }

  private ListOutcome.Page list(Show show, String from, String to, int limit) {
    ListRequest request =
        new ListRequest(show, from, to, limit, 1 << 20, false, Duration.ofSeconds(1));
    return decided.decide(objects -> RangePages.page(objects, request));
  }
}

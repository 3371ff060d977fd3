package aitta.core.strong.request;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.FieldOrder;
import aitta.core.request.FieldRange;
import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.Request.Content;
import aitta.core.request.Request.Supersedes;
import aitta.core.request.StoredFieldPage;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.SavedObjects;
import aitta.core.strong.row.Notice;
import aitta.core.strong.row.RangePages;
import aitta.core.version.ClientContext;
import aitta.core.version.Precondition;
import aitta.core.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ObjectRequestExecutorTest {
  private static final Key KEY = Key.of("b", "cart");
  private static final Supersedes ALL = Supersedes.AllKnown.INSTANCE;

  private final DecidedRows decided = new DecidedRows();

  @Test
  void readReturnsOnlyTheVersionOfTheLastWrite() {
    put(KEY, "one");
    Outcome.WriteDone done = (Outcome.WriteDone) put(KEY, "two");
    Outcome.ReadDone read = read(KEY);
    assertThat(read.siblings().versions()).hasSize(1);
    assertThat(text(read)).isEqualTo("two");
    assertThat(read.siblings().versions().get(0).dot()).isEqualTo(done.dot());
    assertThat(read.answered()).isEqualTo(2);
  }

  @Test
  void writeWithAStaleContextIsRejected() {
    ClientContext nothing = read(KEY).siblings().seen();
    ClientContext first = ((Outcome.WriteDone) put(KEY, "one")).seen();
    assertRefused(write(KEY, "two", new Supersedes.Exactly(nothing), null), "one");
    assertRefused(write(KEY, "two", Supersedes.Nothing.INSTANCE, null), "one");
    assertDone(write(KEY, "two", new Supersedes.Exactly(first), null));
    assertRefused(write(KEY, "three", new Supersedes.Exactly(first), null), "two");
    assertRefused(write(KEY, null, new Supersedes.Exactly(first), null), "two");
  }

  @Test
  void conditionalFieldWriteFailsAfterARenameReplacesTheMapWithAnOlderOne() {
    Key other = Key.of("b", "next cart");
    put(other.inMap("rye"), "older");
    ClientContext seen = ((Outcome.WriteDone) put(KEY.inMap("rye"), "newer")).seen();
    decided.run(objects -> objects.rename(other, KEY));
    assertRefused(write(KEY.inMap("rye"), "mine", new Supersedes.Exactly(seen), null), "older");
  }

  @Test
  void staleContextDoesNotResurrectADeletedKey() {
    ClientContext seen = ((Outcome.WriteDone) put(KEY, "one")).seen();
    ClientContext deleted = ((Outcome.WriteDone) write(KEY, null, ALL, null)).seen();
    assertThat(write(KEY, "two", new Supersedes.Exactly(seen), null))
        .isInstanceOf(Outcome.PreconditionFailed.class);
    // A delete succeeds, because the key is already absent.
    assertDone(write(KEY, null, new Supersedes.Exactly(seen), null));
    assertDone(write(KEY, "two", new Supersedes.Exactly(deleted), null));
  }

  @Test
  void writesEmitRedisKeyspaceNotifications() {
    Key field = KEY.part(PartKind.MAP, new byte[] {'f'});
    List<Request> requests =
        List.of(
            request(KEY, content("one", 0), ALL, null),
            request(KEY, null, ALL, null),
            request(KEY, null, ALL, null),
            request(field, content("one", 0), ALL, null),
            reading(KEY),
            request(field, null, ALL, null));
    List<Notice> notices =
        decided.decide(objects -> {
          requests.forEach(new ObjectRequestExecutor(objects, 3)::run);
          return objects.takeNotices();
        });
    assertThat(notices)
        .extracting(notice -> ((Notice.Changed) notice).event())
        .containsExactly("set", "del", "hset", "hdel", "del");
  }

  @Test
  void listIsNotTreatedAsAMapOrPlainValue() {
    decided.run(store -> store.list(KEY).addLast(new byte[] {1}));
    Outcome.WrongKind aList = new Outcome.WrongKind("a list");
    Request.ReadFields parts =
        new Request.ReadFields(
            KEY,
            new FieldRange(FieldOrder.NAME, new byte[0], new byte[0], 10),
            Duration.ofSeconds(1));
    assertThat(read(KEY).hasFields()).isTrue();
    assertThat(((Outcome.FieldsRead) run(parts)).page().fields())
        .extracting(StoredFieldPage.Field::key)
        .containsExactly(KEY.part(PartKind.LIST, new byte[8]));
    assertThat(put(KEY.inMap("a"), "1")).isEqualTo(aList);
    assertThat(read(KEY.inMap("a")).siblings().isEmpty()).isTrue();
    ListRequest all = new ListRequest(Show.META, "", "", 10, 1 << 20, false, Duration.ofSeconds(1));
    assertThat(decided.decide(store -> RangePages.page(store, all)).entries())
        .extracting(ListEntry::kind)
        .containsExactly(PartKind.LIST);
    Outcome.PreconditionFailed refused =
        (Outcome.PreconditionFailed) write(KEY, "one", ALL, Precondition.NothingLive.INSTANCE);
    assertThat(refused.current().versions().get(0).value()).isEmpty();
    assertDone(write(KEY, null, ALL, null));
    assertThat(read(KEY).siblings().versions()).isEmpty();
  }

  @Test
  void listIsRestoredElementByElement() {
    decided.run(store -> {
      store.list(KEY).addLast(new byte[] {'b'});
      store.list(KEY).addFirst(new byte[] {'a'});
    });
    List<Key> elements = new ArrayList<>();
    SavedObjects.visit(decided, decided.millis, (key, version) -> elements.add(key));
    Key copy = Key.of("b", "copy");
    assertDone(put(copy.part(PartKind.LIST, elements.get(1).part()), "b"));
    assertDone(put(copy.part(PartKind.LIST, elements.get(0).part()), "a"));
    decided.run(store -> {
      assertThat(store.list(copy).count()).isEqualTo(2);
      assertThat(store.list(copy).get(0)).containsExactly('a');
      assertThat(store.list(copy).get(1)).containsExactly('b');
      store.setValue(copy, new byte[0], ObjectStore.NEVER);
    });
    assertThat(put(copy.part(PartKind.LIST, elements.get(0).part()), "a"))
        .isEqualTo(new Outcome.WrongKind("a value"));
  }

  @Test
  void conditionalWriteToAKeyFailsAfterOneOfItsMapFieldsIsWritten() {
    put(KEY.inMap("a"), "1");
    ClientContext seen = read(KEY).siblings().seen();
    assertThat(read(KEY).hasFields()).isTrue();
    assertThat(write(KEY, "one", ALL, Precondition.NothingLive.INSTANCE))
        .isInstanceOf(Outcome.PreconditionFailed.class);
    put(KEY.inMap("b"), "2");
    assertThat(write(KEY, "one", new Supersedes.Exactly(seen), null))
        .isInstanceOf(Outcome.PreconditionFailed.class);
    seen = read(KEY).siblings().seen();
    assertDone(write(KEY, "one", new Supersedes.Exactly(seen), null));
    assertThat(read(KEY.inMap("a")).siblings().isEmpty()).isTrue();
  }

  @Test
  void entityTagOfAVersionMatchesUntilTheNextWrite() {
    String etag = ((Outcome.WriteDone) put(KEY, "one")).dot().etag();
    Precondition matches = new Precondition.Matches(Set.of(etag));
    assertDone(write(KEY, "two", ALL, matches));
    assertRefused(write(KEY, "three", ALL, matches), "two");
  }

  @Test
  void requestsForTheWrongDataTypeLeaveTheObjectUnchanged() {
    put(KEY.inSet("a"), "");
    assertThat(put(KEY.inMap("a"), "1")).isEqualTo(new Outcome.WrongKind("a set"));
    assertDone(write(KEY.inMap("a"), null, ALL, null));
    assertThat(read(KEY.inSet("a")).siblings().versions()).hasSize(1);
    assertThat(add(KEY, "1", "")).isEqualTo(new Outcome.WrongKind("a set"));
  }

  @Test
  void retriedIncrementIsAppliedOnce() {
    assertThat(text(add(KEY, "0.1", ""))).isEqualTo("0.1");
    Outcome first = add(KEY, "0.2", "id");
    assertThat(text(first)).isEqualTo("0.3");
    assertThat(text(add(KEY, "1", ""))).isEqualTo("1.3");
    assertThat(add(KEY, "0.2", "id")).isEqualTo(first);
    assertThat(text(read(KEY))).isEqualTo("1.3");
    put(KEY, "text");
    assertThat(add(KEY, "1", "")).isEqualTo(new Outcome.WrongKind("no number"));
  }

  @Test
  void retriedWriteReturnsTheOriginalResponseForTenMinutes() {
    Request.Write write = request(KEY, content("one", 0), ALL, null).withId("id");
    Request.Write delete = request(KEY, null, ALL, null).withId("other");
    Outcome first = run(write);
    put(KEY, "two");
    assertThat(run(write)).isEqualTo(first);
    assertThat(text(read(KEY))).isEqualTo("two");
    Outcome deleted = run(delete);
    put(KEY, "three");
    assertThat(run(delete)).isEqualTo(deleted);
    assertThat(text(read(KEY))).isEqualTo("three");

    decided.millis += IdempotentWrites.KEPT_MILLIS;
    decided.run(objects -> new Cleaner(objects).expire(10));
    assertThat(run(write)).isNotEqualTo(first);
    assertThat(text(read(KEY))).isEqualTo("one");
  }

  @Test
  void updatingTheExpiryKeepsTheValue() {
    Precondition exists = Precondition.SomethingLive.INSTANCE;
    long end = decided.millis + 100;
    assertThat(run(request(KEY, Content.present(end), ALL, exists)))
        .isInstanceOf(Outcome.PreconditionFailed.class);
    put(KEY, "one");
    assertDone(run(request(KEY, Content.present(end), ALL, exists)));
    assertThat(text(read(KEY))).isEqualTo("one");
    assertThat(read(KEY).siblings().versions().get(0).expiresAtMillis()).isEqualTo(end);
    decided.millis = end;
    assertThat(read(KEY).siblings().isEmpty()).isTrue();
    assertThat(decided.ofObjects()).isEmpty(); // The read has deleted the expired object.
  }

  @Test
  void writingAMapFieldNeverShortensTheTtlOfTheMap() {
    long end = decided.millis + 100;
    run(request(KEY.inMap("a"), content("1", end), ALL, null));
    run(request(KEY.inMap("b"), content("2", end - 50), ALL, null));
    put(KEY.inMap("c"), "3");
    assertThat(read(KEY.inMap("b")).siblings().versions().get(0).expiresAtMillis()).isEqualTo(end);
  }

  @Test
  void incrementingAMapFieldWithATtlSetsTheTtlOfTheMap() {
    long end = decided.millis + 100;
    put(KEY.inMap("a"), "1");
    Content number = content("2", end);
    run(request(KEY.inMap("a"), number, Supersedes.Increment.INSTANCE, null));
    assertThat(text(read(KEY.inMap("a")))).isEqualTo("3");
    assertThat(read(KEY.inMap("a")).siblings().versions().get(0).expiresAtMillis()).isEqualTo(end);
  }

  @Test
  void causalContextFromListingMapFieldsIsValidUntilTheMapChanges() {
    put(KEY.inMap("a"), "1");
    ClientContext first = pageOfFields().object();
    write(KEY.inMap("b"), null, ALL, null);
    assertThat(pageOfFields().object()).isEqualTo(first);
    put(KEY.inMap("b"), "2");
    assertThat(write(KEY, "one", new Supersedes.Exactly(first), null))
        .isInstanceOf(Outcome.PreconditionFailed.class);
    assertDone(write(KEY, "one", new Supersedes.Exactly(pageOfFields().object()), null));
  }

  private Outcome.FieldsRead pageOfFields() {
    FieldRange all = new FieldRange(FieldOrder.NAME, new byte[0], new byte[0], 10);
    Duration second = Duration.ofSeconds(1);
    return (Outcome.FieldsRead) run(new Request.ReadFields(KEY, all, second));
  }

  @Test
  void batchIsAtomic() {
    Key other = Key.of("b", "other");
    Request.Write put = request(KEY, content("one", 0), ALL, null);
    Request.Write fails =
        request(other, content("two", 0), ALL, Precondition.SomethingLive.INSTANCE);
    assertThat(runAll(put, fails))
        .isInstanceOfSatisfying(
            Outcome.BatchRefused.class,
            refused -> {
              assertThat(refused.index()).isEqualTo(1);
              assertThat(refused.outcome()).isInstanceOf(Outcome.PreconditionFailed.class);
            });
    assertThat(read(KEY).siblings().isEmpty()).isTrue();
    put(other, "there");
    assertThat(((Outcome.BatchDone) runAll(put, fails)).outcomes()).hasSize(2);
    assertThat(text(read(other))).isEqualTo("two");
  }

  @Test
  void requestInABatchSeesEarlierRequests() {
    put(KEY, "old");
    Key cart = Key.of("b", "cart");
    Request.Write add =
        request(cart.inMap("apples"), content("2", 0), Supersedes.Increment.INSTANCE, null);
    Outcome.BatchDone done =
        (Outcome.BatchDone)
            runAll(reading(KEY), request(KEY, null, ALL, null), reading(KEY), add, reading(cart));
    assertThat(text((Outcome.ReadDone) done.outcomes().get(0))).isEqualTo("old");
    assertThat(((Outcome.ReadDone) done.outcomes().get(2)).siblings().isEmpty()).isTrue();
    assertThat(((Outcome.FieldsRead) done.outcomes().get(4)).page().fields()).hasSize(1);
  }

  @Test
  void batchThatReadsTooManyBytesIsRejected() {
    put(KEY, "x".repeat((int) ObjectRequestExecutor.MAX_READ_BYTES / 3));
    Request.Write write = request(Key.of("b", "other"), content("two", 0), ALL, null);
    Request read = reading(KEY);
    assertThat(runAll(read, read, read)).isInstanceOf(Outcome.BatchDone.class);
    assertThat(runAll(write, read, read, read, read))
        .isEqualTo(
            new Outcome.BatchRefused(
                4, new Outcome.TooLarge(ObjectRequestExecutor.MAX_READ_BYTES)));
    assertThat(read(write.key()).siblings().isEmpty()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(FieldOrder.class)
  void sortedSetMembersArePaginatedInTheRequestedOrder(FieldOrder order) {
    List<String> members = List.of("a", "b", "b\0", "ba", "c", "d", "e");
    String[] numbers = {"3", "1", "1", "1", "-2.5", "7", "1"};
    for (int i = 0; i < numbers.length; i++) {
      put(KEY.inRanking(members.get(i)), numbers[i]);
    }
    List<String> read = new ArrayList<>();
    byte[] from = {};
    StoredFieldPage page;
    do {
      FieldRange range = new FieldRange(order, from, new byte[0], 2);
      Request request = new Request.ReadFields(KEY, range, Duration.ofSeconds(1));
      page = ((Outcome.FieldsRead) run(request)).page();
      assertThat(page.fields()).hasSizeLessThanOrEqualTo(2);
      page.fields()
          .forEach(part -> read.add(new String(part.key().part(), StandardCharsets.UTF_8)));
      from = FieldOrder.next(page.last());
    } while (page.hasMore());
    assertThat(read)
        .isEqualTo(
            switch (order) {
              case NAME -> members;
              case LOWEST -> List.of("c", "b", "b\0", "ba", "e", "a", "d");
              case HIGHEST -> List.of("d", "a", "e", "ba", "b\0", "b", "c");
            });
  }

  @Test
  void lockTtlStartsAtTheRaftEntryTimestampEvenIfTheCoordinatorClockLags() {
    Content behind = content("mine", 0).withTtl(Duration.ofSeconds(30), decided.millis - 600_000);
    assertDone(run(request(KEY, behind, Supersedes.Nothing.INSTANCE, null)));
    assertRefused(run(request(KEY, behind, Supersedes.Nothing.INSTANCE, null)), "mine");
    assertThat(read(KEY).siblings().versions().get(0).expiresAtMillis())
        .isEqualTo(decided.millis + 30_000);

    decided.passTo(decided.millis + 30_000);
    assertThat(read(KEY).siblings().isEmpty()).isTrue();
  }

  private Outcome run(Request request) {
    return decided.decide(objects -> new ObjectRequestExecutor(objects, 3).run(request));
  }

  private Outcome runAll(Request... requests) {
    return run(new Request.Batch(List.of(requests), Duration.ofSeconds(1)));
  }

  private static Request reading(Key key) {
    return new Request.Read(key, ConsistencyLevel.QUORUM, false, Duration.ofSeconds(1));
  }

  private Outcome put(Key key, String value) {
    return write(key, value, ALL, null);
  }

  private Outcome add(Key key, String number, String id) {
    return run(request(key, content(number, 0), Supersedes.Increment.INSTANCE, null).withId(id));
  }

  private Outcome write(Key key, String value, Supersedes supersedes, Precondition precondition) {
    Content content = value == null ? null : content(value, 0);
    return run(request(key, content, supersedes, precondition));
  }

  private static Content content(String value, long expires) {
    return new Content(value.getBytes(StandardCharsets.UTF_8), "text/plain", "", expires);
  }

  private static Request.Write request(
      Key key, Content content, Supersedes supersedes, Precondition precondition) {
    return new Request.Write(
        key,
        content,
        supersedes,
        precondition,
        ConsistencyLevel.QUORUM,
        false,
        false,
        Duration.ofSeconds(1));
  }

  private Outcome.ReadDone read(Key key) {
    return (Outcome.ReadDone)
        run(new Request.Read(key, ConsistencyLevel.QUORUM, false, Duration.ofSeconds(1)));
  }

  private static void assertDone(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.WriteDone.class);
  }

  private static void assertRefused(Outcome outcome, String present) {
    assertThat(outcome).isInstanceOf(Outcome.PreconditionFailed.class);
    assertThat(text(((Outcome.PreconditionFailed) outcome).current().versions().get(0)))
        .isEqualTo(present);
  }

  private static String text(Outcome outcome) {
    return text(
        outcome instanceof Outcome.ReadDone read
            ? read.siblings().versions().get(0)
            : ((Outcome.WriteDone) outcome).siblings().versions().get(0));
  }

  private static String text(Version version) {
    return new String(version.value(), StandardCharsets.UTF_8);
  }
}

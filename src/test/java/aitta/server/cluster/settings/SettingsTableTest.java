package aitta.server.cluster.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.MalformedException;
import java.io.IOException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SettingsTableTest {
  private static final String CARTS = "carts";
  private final SettingsTable one = SettingsTable.EMPTY.with(CARTS, Map.of("r", "one"), 5);
  private final SettingsTable two =
      SettingsTable.EMPTY.with(CARTS, Map.of("r", "2", "ttl", "1h"), 7);
  private final SettingsSerializer serializer = new SettingsSerializer();

  @Test
  void laterChangeWinsRegardlessOfMergeOrder() {
    assertThat(one.mergeData(two).values(CARTS)).isEqualTo(Map.of("r", "2", "ttl", "1h"));
    assertThat(two.mergeData(one)).isEqualTo(one.mergeData(two));
    assertThat(one.mergeData(two).values(SettingsTable.NODES)).isEmpty();
  }

  @Test
  void concurrentChangesToDifferentSettingsAreBothPreserved() {
    SettingsTable strict = one.with(CARTS, Map.of("strict", "true"), 6);
    SettingsTable later = one.with(CARTS, Map.of("w", "all"), 8);
    assertThat(later.mergeData(strict).values(CARTS))
        .isEqualTo(Map.of("r", "one", "strict", "true", "w", "all"));
  }

  @Test
  void mergeWithAnOlderTableDoesNotResurrectARemovedValue() {
    SettingsTable back = SettingsTable.EMPTY.with(CARTS, Map.of("r", ""), 9);
    assertThat(back.mergeData(two).values(CARTS)).isEqualTo(Map.of("ttl", "1h"));
    assertThat(back.timestamp(CARTS)).isEqualTo(9);
  }

  @Test
  void oldestTombstonesAreDiscardedOnlyOnceEveryMemberHasStoredThem() {
    List<String> names = BucketSamples.inOnePartition(SettingsTable.MAX_EMPTIED + 5);
    SettingsTable table = BucketSamples.resets(names, 10);
    assertThat(table.scopes()).containsAll(names);

    // The other member has missed the fourth reset, which has the timestamp 13.
    SettingsTable other =
        BucketSamples.resets(names.subList(0, 3), 10)
            .mergeData(BucketSamples.resets(names.subList(4, names.size()), 14));
    assertThat(table.firstDifference(other)).isEqualTo(13).isEqualTo(other.firstDifference(table));
    SettingsTable partly = table.mergeData(table.confirmation(13));
    assertThat(partly.scopes()).containsExactlyInAnyOrderElementsOf(names.subList(2, names.size()));

    SettingsTable all = partly.mergeData(table.confirmation(Long.MAX_VALUE));
    assertThat(all.scopes()).containsExactlyInAnyOrderElementsOf(names.subList(5, names.size()));
    assertThat(all.firstDifference(partly)).isEqualTo(10 + names.size() - 1);
    assertThat(all.mergeData(table)).isEqualTo(all).isEqualTo(table.mergeData(all));
    assertThat(all.buckets()).isZero();
  }

  @Test
  void newerChangeOfAScopeDoesNotHideAnOlderOneThatAMemberLacks() {
    SettingsTable other = SettingsTable.EMPTY.with(CARTS, Map.of("w", "all"), 20);
    assertThat(one.mergeData(other).firstDifference(other)).isEqualTo(5);
    assertThat(other.firstDifference(one)).isEqualTo(5);
  }

  @Test
  void memberAgreesOnlyToTimestampsThatItsNextChangeWillExceed() {
    List<String> names = BucketSamples.inOnePartition(SettingsTable.MAX_EMPTIED);
    SettingsTable all = BucketSamples.resets(names, 10);
    for (int count = 0; count < names.size(); count++) {
      SettingsTable stored = BucketSamples.resets(names.subList(0, count), 10);
      assertThat(stored.precedingChange(names.getLast()) + 1)
          .isGreaterThanOrEqualTo(all.agreedBefore(stored));
    }
    assertThat(all.agreedBefore(all)).isEqualTo(Long.MAX_VALUE);
    assertThat(BucketSamples.resets(names.subList(0, 9), 10).precedingChange(names.getLast()))
        .isZero();
  }

  @Test
  void delayedValueIsIgnoredOnlyIfItsTombstoneCanHaveBeenDiscarded() {
    List<String> names = BucketSamples.inOnePartition(SettingsTable.MAX_EMPTIED + 2);
    String bucket = names.getFirst();
    SettingsTable unconfirmed = BucketSamples.resets(names.subList(1, names.size()), 10);
    SettingsTable confirmed = unconfirmed.mergeData(unconfirmed.confirmation(Long.MAX_VALUE));
    SettingsTable old = SettingsTable.EMPTY.with(bucket, Map.of("ttl", "1m"), 5);

    assertThat(confirmed.learn(old)).isEqualTo(confirmed);
    assertThat(confirmed.learn(old.with(bucket, Map.of("r", "one"), 11)).values(bucket))
        .isEqualTo(Map.of("r", "one"));
    assertThat(unconfirmed.learn(old).values(bucket)).isEqualTo(Map.of("ttl", "1m"));
  }

  @Test
  void copyKeepsOnlyTheEntriesWhoseTombstonesCannotHaveBeenDiscarded() {
    List<String> names = BucketSamples.inOnePartition(SettingsTable.MAX_EMPTIED + 2);
    SettingsTable current = BucketSamples.resets(names.subList(2, names.size()), 10);
    SettingsTable recent = one.with(names.get(0), Map.of("ttl", "1h"), 10);
    SettingsTable copy = recent.with(names.get(1), Map.of("ttl", "1h"), 9);
    assertThat(copy.withoutDiscardedBy(current)).isEqualTo(recent);
    assertThat(copy.withoutDiscardedBy(two)).isEqualTo(copy);
  }

  @Test
  void mergeIsCommutativeAssociativeAndIdempotent() {
    Random random = new Random(11);
    for (int round = 0; round < 200; round++) {
      SettingsTable a = random(random);
      SettingsTable b = random(random);
      SettingsTable c = random(random);
      assertThat(a.mergeData(b)).isEqualTo(b.mergeData(a));
      assertThat(a.mergeData(b).mergeData(c)).isEqualTo(a.mergeData(b.mergeData(c)));
      assertThat(a.mergeData(a)).isEqualTo(a);
    }
  }

  private static SettingsTable random(Random random) {
    SettingsTable table = SettingsTable.EMPTY;
    for (int i = random.nextInt(5); i > 0; i--) {
      String scope = random.nextInt(4) == 0 ? SettingsTable.NODES : "b" + random.nextInt(2);
      Map<String, String> change = Map.of("n" + random.nextInt(2), "" + random.nextInt(3));
      table = table.with(scope, change, random.nextInt(3));
    }
    return table;
  }

  /** This sample pins the serialized format, which all later versions must be able to read. */
  @Test
  void serializedFormatMatchesTheStoredSample() throws IOException {
    SettingsTable table = one.with(SettingsTable.NODES, Map.of("repair.rate", ""), 300);
    byte[] kept =
        HexFormat.of()
            .parseHex(
                "9fbf60bf6b7265706169722e726174659f19012c60ffff"
                    + "656361727473bf61729f05636f6e65ffffffff");
    assertThat(serializer.toBinary(table)).isEqualTo(kept);
    assertThat(serializer.fromBinary(kept, serializer.manifest(table))).isEqualTo(table);
  }

  @Test
  void truncatedBytesAreRefused() {
    byte[] whole = two.toBytes();
    for (int length = 0; length < whole.length; length++) {
      byte[] cut = Arrays.copyOf(whole, length);
      assertThatThrownBy(() -> serializer.fromBinary(cut, serializer.manifest(two)))
          .as("%d bytes", length)
          .isInstanceOf(MalformedException.class);
    }
  }
}

package aitta.server.eventual.antientropy;

import aitta.core.model.Invariant;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.antientropy.CollectionRound.End;
import aitta.server.eventual.antientropy.CollectionRound.ListPage;
import aitta.server.eventual.antientropy.CollectionRound.Pause;
import aitta.server.eventual.antientropy.CollectionRound.Settle;
import aitta.server.eventual.antientropy.CollectionRound.Step;
import aitta.server.eventual.replica.table.KeyIndex;
import aitta.server.eventual.replica.table.RowNames;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets many {@link CollectionRound}s of a range share one settle time, which would otherwise limit
 * the range to one page of keys in that time. Not thread-safe.
 *
 * <p>The pass first gets the owners' approval for page after page. Of each page after the first, it
 * remembers only a hash of each approved key with its versions. After the settle time, it lists
 * each page again, and finishes one round for the keys whose hashes it knows. If such a round
 * fails, for example because an owner's backup must catch up first, the pass pauses and repeats it.
 */
final class CollectionPass {
  /** A page that the owners have approved, with its hashes in ascending order. */
  private record Page(byte[] from, long[] hashes) {}

  private static final int MAX_PAUSES_PER_ROUND = 12;

  private final BiFunction<Long, List<DeadKey>, CollectionRound> rounds;
  private final BooleanSupplier mayAddPage;
  private final CollectionRound first;
  private final Deque<Page> pages = new ArrayDeque<>();
  private CollectionRound round;
  private long number;
  private byte[] from = {}; // The position of the page that was requested last.
  private byte @Nullable [] next;
  private boolean isSettled;
  private int pauses;
  private int collected;

  /**
   * Creates a pass, which begins with {@link #start}.
   *
   * @param number the sequence number of the first round
   * @param keys the first page
   * @param rounds creates a round from its number and its keys
   * @param mayAddPage whether there is memory for another page
   */
  CollectionPass(
      long number,
      List<DeadKey> keys,
      byte @Nullable [] next,
      BiFunction<Long, List<DeadKey>, CollectionRound> rounds,
      BooleanSupplier mayAddPage) {
    this.number = number;
    this.next = next;
    this.rounds = rounds;
    this.mayAddPage = mayAddPage;
    this.first = rounds.apply(number, keys);
    this.round = first;
  }

  Step start() {
    return after(round.start());
  }

  /** Returns the round that expects the responses. Pass the steps it returns to {@link #after}. */
  CollectionRound round() {
    return round;
  }

  /** Returns the number of pages whose hashes are in memory. */
  int rememberedPages() {
    return pages.size();
  }

  /** Turns a step of the current round into the next step of the pass. */
  Step after(Step step) {
    if (step instanceof CollectionRound.Apply apply) {
      Invariant.check(isSettled, "round %s would remove tombstones before the settle time", number);
      Invariant.check(
          apply.number() == number,
          "round %d would remove tombstones in place of round %d",
          apply.number(),
          number);
    }
    if (step == Settle.INSTANCE) {
      return approved();
    }
    if (!(step instanceof End end)) {
      return step;
    }
    if (!isSettled) {
      return round == first ? end : Settle.INSTANCE;
    }
    collected += end.keys();
    number += end.why() == null ? 1 : 0;
    boolean hasFailed = end.why() != null && !round.keys().isEmpty();
    pauses = hasFailed ? pauses + 1 : 0;
    if (pages.isEmpty() || pauses > MAX_PAUSES_PER_ROUND) {
      return collected > 0 ? new End(collected, null) : end;
    }
    return hasFailed ? Pause.INSTANCE : new ListPage(pages.element().from());
  }

  private Step approved() {
    if (round != first) {
      long[] hashes = round.keys().stream().mapToLong(CollectionPass::hash).sorted().toArray();
      pages.add(new Page(from, hashes));
    }
    if (next == null || !mayAddPage.getAsBoolean()) {
      return Settle.INSTANCE;
    }
    from = next;
    return new ListPage(from);
  }

  private static long hash(DeadKey key) {
    return KeyIndex.hash(RowNames.of(key.key()), key.digest());
  }

  /** Handles the response to {@link ListPage}. */
  Step listed(List<DeadKey> keys, byte @Nullable [] following) {
    if (!isSettled) {
      next = following;
      round = rounds.apply(number, keys);
      return after(round.start());
    }
    long[] approved = pages.remove().hashes();
    List<DeadKey> unchanged =
        keys.stream().filter(key -> Arrays.binarySearch(approved, hash(key)) >= 0).toList();
    round = rounds.apply(number, unchanged);
    return after(round.startSettled());
  }

  /** Handles the end of the settle time or of a pause. */
  Step settled() {
    if (isSettled) {
      round = rounds.apply(number, round.keys());
      return after(round.startSettled());
    }
    isSettled = true;
    round = first;
    return after(first.settled());
  }
}

package aitta.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Numbers that several owners add to and set, while they exchange their versions now and then. */
class NumberLawsTest {
  private static final Key KEY = Key.of("bucket", "number");
  private static final int OWNERS = 3;

  /** Owner with what it knows, and what that stands for. */
  private static final class Owner {
    private final long writer;
    private Siblings siblings = Siblings.EMPTY;
    private final Set<Integer> known = new HashSet<>(); // additions
    private final Set<Integer> replaced = new HashSet<>();
    private final Set<Integer> sets = new HashSet<>(); // values that were set
    private final Set<Integer> setsReplaced = new HashSet<>();

    Owner(long writer) {
      this.writer = writer;
    }

    void take(Owner other) {
      siblings = siblings.join(other.siblings);
      known.addAll(other.known);
      replaced.addAll(other.replaced);
      sets.addAll(other.sets);
      setsReplaced.addAll(other.setsReplaced);
    }

    void replaceAll() {
      replaced.addAll(known);
      setsReplaced.addAll(sets);
    }

    Siblings write(Request.Write write, long now) {
      NextVersion outcome =
          VersionAssignment.onFallback(
              writer, siblings, write, ClientContext.NOTHING, 0, now, Writes.NO_LIMITS);
      siblings = siblings.join(((AssignedVersion) outcome).siblings());
      return siblings;
    }

    long number() {
      ClientView view = ClientView.of(siblings, false, 1);
      if (view instanceof ClientView.Several several) { // set at once, and nothing added
        List<Version> live = several.versions().stream().filter(one -> !one.deleted()).toList();
        Version last = live.stream().reduce((a, b) -> b.isNewerThan(a) ? b : a).orElseThrow();
        return Long.parseLong(new String(last.value(), StandardCharsets.US_ASCII));
      }
      return view instanceof ClientView.One one
          ? Long.parseLong(new String(one.version().value(), StandardCharsets.US_ASCII))
          : 0;
    }
  }

  static List<Long> seeds() {
    return new Random().longs(300).boxed().toList();
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void eachAdditionCountsOnceUnlessAWriteThatKnewItHasReplacedIt(long seed) {
    Random random = new Random(seed);
    List<Owner> owners = new ArrayList<>();
    for (int i = 0; i < OWNERS; i++) {
      owners.add(new Owner((1L << 40) + i));
    }
    List<Integer> additions = new ArrayList<>();
    List<Integer> sets = new ArrayList<>();
    for (int step = 1; step <= 60; step++) {
      Owner owner = owners.get(random.nextInt(OWNERS));
      int kind = random.nextInt(10);
      if (kind < 5) {
        int number = random.nextInt(21) - 10;
        owner.known.add(additions.size());
        additions.add(number);
        owner.write(Writes.addition(KEY, "" + number), step);
      } else if (kind == 5) {
        owner.replaceAll();
        owner.sets.add(sets.size());
        sets.add(random.nextInt(1000));
        owner.write(Writes.put(KEY, "" + sets.get(sets.size() - 1)), step);
      } else if (kind == 6 && random.nextInt(3) == 0) {
        owner.replaceAll();
        owner.write(Writes.delete(KEY), step);
      } else {
        owner.take(owners.get(random.nextInt(OWNERS)));
      }
      Siblings siblings = owner.siblings;
      assertThat(SiblingsFormat.decode(SiblingsFormat.encode(siblings))).isEqualTo(siblings);
      assertThat(SiblingsFormat.encode(siblings).length)
          .isLessThanOrEqualTo(SiblingsFormat.sizeBound(siblings));
    }
    owners.forEach(one -> owners.forEach(one::take));
    owners.forEach(one -> owners.forEach(one::take));
    long expected = 0;
    for (int i = 0; i < sets.size(); i++) {
      expected = owners.get(0).setsReplaced.contains(i) ? expected : sets.get(i); // the last one
    }
    for (int i = 0; i < additions.size(); i++) {
      expected += owners.get(0).replaced.contains(i) ? 0 : additions.get(i);
    }
    for (Owner owner : owners) {
      assertThat(owner.number()).as("seed %s", seed).isEqualTo(expected);
    }
  }
}

package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the simulation finds every deliberate mistake. */
class FlawsTest extends SimulationTestBase {
  private static final int MAX_SEEDS = Integer.getInteger("aitta.simulation.flaw-seeds", 4000);

  /** Seeds that are run in a second or so. */
  private static final int QUICK_SEARCH = 20;

  static List<String> names() {
    return Flaws.names();
  }

  @ParameterizedTest
  @MethodSource("names")
  void isFound(String name) {
    if (VARIED.containsKey(name)) {
      assertThat(isFoundBy(Schedule.parse(VARIED.get(name)).plan(), Flaws.all().get(name)))
          .isTrue();
    } else {
      assertThat(firstSeedThatFinds(name)).as("seed that shows: " + name).isPresent();
    }
  }

  static List<String> ofLostEntries() {
    Map<String, Flaw> some = new TreeMap<>();
    LostEntryFlaws.addTo(some);
    return List.copyOf(some.keySet());
  }

  /** A forged message may also make a log fail, or stand still: that would prove nothing. */
  @ParameterizedTest
  @MethodSource("ofLostEntries")
  void isFoundInWhatClientsAreTold(String name) {
    Plan plan = Plan.of(KNOWN.get(name));
    assertThat(Simulation.run(world, plan, Flaws.all().get(name)).wrong())
        .first(STRING)
        .containsAnyOf("two orders of writes", "others knew");
  }

  /** Mistakes that too few seeds find, each with a variation that does. */
  private static final Map<String, String> VARIED =
      Map.of(
          "a reader that is behind goes on at another owner as if it had been at the end",
          "9651927252/2039/1/3015/1/511",
          "a field behind a later value counts on a time to live that is replaced",
          "3921001591/2366");

  /** Seeds known to find a mistake, tried first: a search takes up to minutes. */
  private static final Map<String, Long> KNOWN =
      Map.ofEntries(
          Map.entry(
              "a log whose damaged table comes back with a crash takes it for its newest",
              8000000008L),
          Map.entry("an owner that is back goes by an end that it wrote down alone", 1927003265L),
          Map.entry("a total stays older than a write that its owner has missed", 1928027143L),
          Map.entry("a field that meets a later value is not told of a later field", 3428028334L),
          Map.entry(
              "an owner tells what an overwrite replaces, and not how new that is", 4927023515L),
          Map.entry(
              "a log that has caught up after a loss is lost again after a crash", 6182507724L),
          Map.entry("an owner acknowledges an entry after a gap", 5500000000L),
          Map.entry("the owners before are not asked", 5500000006L),
          Map.entry("an entry of an earlier term is counted", 5500000309L),
          Map.entry("two epochs begin without a leader between them", 5500000007L),
          Map.entry("a sealed owner acknowledges an entry", 5500000288L),
          Map.entry("a follower applies entries before they are decided", 5000000331L),
          Map.entry("a follower takes half of a transaction", 5000000000L),
          Map.entry("additions in one entry all build on what was decided before it", 5000000003L),
          Map.entry("readers are not told that deletes are forgotten", 1000000114L),
          Map.entry("a refusal is answered before that on which it rests is decided", 5000000034L),
          Map.entry("replies come without their context", 1000000022L),
          Map.entry("a tombstone is collected by its age alone", 1000000040L),
          Map.entry("a job that comes between looking and waiting wakes nobody", 7000000030L),
          Map.entry("a condition does not see the fields of its object", 4000000000L),
          Map.entry(
              "conditional writes of an object and its field take turns of their own", 4500000049L),
          Map.entry(
              "a field is refused for a value that one owner has not seen deleted", 4000004737L),
          Map.entry("a time to live outlives the delete of its object", 4000000840L),
          Map.entry("a conditional field sets its time to live though it is refused", 3500000033L),
          Map.entry(
              "the time to live of a conditional field brings back what has expired", 3500000073L),
          Map.entry(
              "a lone client's addition is refused for what one owner has not seen replaced",
              4750000078L),
          Map.entry("an addition brings no time to live", 4000000096L),
          Map.entry("an addition supersedes a time to live that it has not seen", 4000000810L),
          Map.entry("an addition brings back what has expired", 4000000138L),
          Map.entry("the end of an object is forgotten before its fields", 4000000000L),
          Map.entry(
              "a fallback node deletes an object without the fields that it has taken",
              4000002463L),
          Map.entry("an owner tells of a number that is set back without its sums", 3250000031L),
          Map.entry("a total is acknowledged and dropped", 2000004043L),
          Map.entry(
              "a delete of an object replaces only the fields that one owner knows", 2000000092L),
          Map.entry("a write goes on after its client has gone", 1000000022L),
          Map.entry("an owner does not ask whether a forwarded write is still wanted", 1000000048L),
          Map.entry("the next owner does not replace what the silent one made", 1000003100L),
          Map.entry("a node that was away is listed like any other", 1000000580L),
          Map.entry("a listing from a quorum asks one owner", 1000000034L),
          Map.entry("a deletion of all keys overlooks the last one of a page", 1000000328L),
          Map.entry("an owner conceals what an overwrite has not superseded", 1000000552L),
          Map.entry("siblings are refused above the limit of a client", 1000000011L),
          Map.entry("a cart that too few owners have is replaced on a condition", 2250000310L),
          Map.entry("a condition is checked against an older value", 1000000000L),
          Map.entry("a condition is checked against an empty value", 1000000000L),
          Map.entry("a version that makes a condition fail is not written again", 1000098154L),
          Map.entry("an owner serves an earlier leader, too", 1000048856L),
          Map.entry("a leader does not ask back before a conditional write", 1000002616L),
          Map.entry("a replica counts itself as caught up too early", 26L),
          Map.entry("a hint is acknowledged and dropped", 15L),
          Map.entry("a sealed replica is read", 17L),
          Map.entry("a strict read counts fallback nodes", 26L),
          Map.entry("replicas that are catching up are counted", 26L),
          Map.entry("a hint is acknowledged before it is on disk", 102L),
          Map.entry("a plain overwrite does not read the context", 194L),
          Map.entry("a vote is lost in a restart", 89L),
          Map.entry("the numbers of tombstone collections are not compared", 168L),
          Map.entry("contexts are truncated", 54L),
          Map.entry("a lost replica counts as a new one", 59L),
          Map.entry("a new owner counts as caught up too early", 1000004036L),
          Map.entry("a leaving node stops before others know the newest replica sets", 1000033413L),
          Map.entry("a new owner that lost nothing verifies nobody", 22149L),
          Map.entry(
              "an owner kept by a forced reconfiguration is trusted before an operator agrees",
              32737L),
          Map.entry("an old replica is dropped before any owner has all its data", 589L),
          Map.entry("a tombstone collection ignores hints", 418L),
          Map.entry("old hints of a restored disk are delivered", 1300L),
          Map.entry("request ids start at one after every restart", 1000008529L),
          Map.entry("a message counts as sent when it arrives", 1000001351L),
          Map.entry(
              "a stale owner is not told that it has missed how its object ends", 2750000146L),
          Map.entry("replicas that are catching up count for the newest timestamp", 50007075L),
          Map.entry("replicas that are catching up count when an overwrite reads the context", 26L),
          Map.entry("a former owner denies that it has a replica", 80648657L),
          Map.entry("an unverified replica claims all its events", 70088L),
          Map.entry("a decommissioned node accepts hints", 2500000148L),
          Map.entry("every replica is verified", 441L),
          Map.entry("a write of an old epoch is accepted after the next one was decided", 2525L),
          Map.entry("a refusal is taken for an acknowledgement", 859L),
          Map.entry("newer timestamps on other replicas are ignored", 691L));

  static OptionalLong firstSeedThatFinds(String name) {
    Flaw flaw = Flaws.all().get(name);
    Long known = KNOWN.get(name);
    if (known != null && isFoundBy(Plan.of(known), flaw)) {
      return OptionalLong.of(known);
    }
    long first = Flaws.firstSeed(name);
    for (long seed = first; seed < first + MAX_SEEDS; seed++) {
      if (isFoundBy(Plan.of(seed), flaw)) {
        if (seed - first > QUICK_SEARCH) {
          System.out.printf("To spare the search, KNOWN needs: \"%s\", %dL%n", name, seed);
        }
        return OptionalLong.of(seed);
      }
    }
    return OptionalLong.empty();
  }

  /** Whether a run is wrong with the flaw, and right without it. */
  private static boolean isFoundBy(Plan plan, Flaw flaw) {
    return Simulation.run(world, plan, flaw).isWrong()
        && !Simulation.run(world, plan, Flaw.NONE).isWrong();
  }

  @Test
  void aFailingPlanIsShrunkToAFewActions() {
    Flaw flaw = Flaws.all().get("a write is acknowledged and dropped");
    Simulation.Result wrong = null;
    for (long seed = 0; wrong == null || !wrong.isWrong(); seed++) {
      wrong = Simulation.run(world, Plan.of(seed), flaw);
    }
    Simulation.Result small = Shrinker.shrink(world, flaw, wrong);
    assertThat(small.isWrong()).isTrue();
    assertThat(small.plan().actions()).hasSizeLessThanOrEqualTo(5);
    assertThat(small.describe()).contains("seed " + small.plan().seed());
  }
}

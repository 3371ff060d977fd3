package aitta.core.ring;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Generates random ring members for tests, reproducibly from a seed. */
final class RandomMembers {
  private RandomMembers() {}

  static RandomGenerator random(long seed) {
    return new SplittableRandom(seed);
  }

  /** Returns nodes of weight 1, assigned round-robin to {@code zones} zones. */
  static List<RingMember> equal(int count, int zones, RandomGenerator random) {
    List<RingMember> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      members.add(new RingMember(randomId(random), "zone-" + i % zones, 1));
    }
    return members;
  }

  /** Returns nodes with weights from 0.7 to 1.3, all in one zone. */
  static List<RingMember> mild(int count, RandomGenerator random) {
    List<RingMember> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      members.add(new RingMember(randomId(random), "zone", 0.7 + random.nextInt(7) * 0.1));
    }
    return members;
  }

  /**
   * Returns nodes in up to eight zones of uneven size. In half of the calls all weights are 1, and
   * otherwise they range from 0.1 to 100.
   */
  static List<RingMember> wild(int count, RandomGenerator random) {
    int zones = 1 + random.nextInt(8);
    double spread = random.nextBoolean() ? 0 : random.nextDouble();
    List<RingMember> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      // Zones with low numbers get more nodes.
      int zone = Math.min(random.nextInt(zones), random.nextInt(zones));
      double exponent = spread * (3 * random.nextDouble() - 1);
      members.add(new RingMember(randomId(random), "zone-" + zone, Math.pow(10, exponent)));
    }
    return members;
  }

  static NodeId randomId(RandomGenerator random) {
    return new NodeId("node-" + Long.toHexString(random.nextLong()));
  }
}

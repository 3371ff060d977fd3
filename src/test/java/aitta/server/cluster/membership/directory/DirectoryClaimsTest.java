package aitta.server.cluster.membership.directory;

import static aitta.server.cluster.membership.MembershipSamples.id;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class DirectoryClaimsTest {
  private static final DirectoryClaims FIRST = DirectoryClaims.NONE.claimedBy(id(1), "a", 0);

  @Test
  void mergeKeepsTheLaterClaimWhenTwoDataDirectoriesClaimOneNodeId() {
    DirectoryClaims later = FIRST.claimedBy(id(1), "b", 0);
    assertThat(FIRST.join(later)).isEqualTo(later);
    assertThat(later.join(FIRST)).isEqualTo(later);
    assertThat(later.isHeldBy(id(1), "b")).isTrue();
    assertThat(later.isHeldBy(id(1), "a")).isFalse();
  }

  @Test
  void newDirectoryOutranksAnUnknownEarlierClaimAndAKnownClaimFromTheFuture() {
    DirectoryClaims lost = DirectoryClaims.NONE.claimedBy(id(1), "z", 1_000);
    DirectoryClaims unaware = DirectoryClaims.NONE.claimedBy(id(1), "a", 2_000);
    assertThat(unaware.isOvertakenIn(lost, id(1), "a")).isFalse();
    assertThat(lost.claimedBy(id(1), "a", 500).isOvertakenIn(lost, id(1), "a")).isFalse();
  }

  @Test
  void newerClaimToANodeIdSupersedesOnlyTheDataDirectoryThatHeldThatId() {
    DirectoryClaims later = FIRST.claimedBy(id(1), "b", 0);
    assertThat(FIRST.isOvertakenIn(later, id(1), "a")).isTrue();
    assertThat(FIRST.isOvertakenIn(later, id(1), "c")).isFalse();
    assertThat(later.isOvertakenIn(FIRST, id(1), "b")).isFalse();
    assertThat(FIRST.isOvertakenIn(FIRST.claimedBy(id(2), "b", 0), id(1), "a")).isFalse();
  }

  @Test
  void mergingIsCommutativeAssociativeAndIdempotent() {
    Random random = new Random(3);
    for (int round = 0; round < 200; round++) {
      DirectoryClaims a = random(random);
      DirectoryClaims b = random(random);
      DirectoryClaims c = random(random);
      assertThat(a.join(b)).isEqualTo(b.join(a));
      assertThat(a.join(b).join(c)).isEqualTo(a.join(b.join(c)));
      assertThat(a.join(a)).isEqualTo(a);
    }
  }

  private static DirectoryClaims random(Random random) {
    DirectoryClaims claims = DirectoryClaims.NONE;
    for (int i = random.nextInt(6); i > 0; i--) {
      claims = claims.claimedBy(id(1 + random.nextInt(2)), "d" + random.nextInt(3), 0);
    }
    return claims;
  }
}

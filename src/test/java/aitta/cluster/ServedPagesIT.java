package aitta.cluster;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The documentation that the build puts into the jar, as a node serves it. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ServedPagesIT {
  @Test
  void everyLinkLeadsToAPageAndAnAnchor(TestCluster cluster) throws Exception {
    ServedPages.from(cluster.client(0)).assertAllAreThereAndEveryAnchorToo();
  }
}

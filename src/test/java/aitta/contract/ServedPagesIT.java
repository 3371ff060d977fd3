package aitta.contract;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.ServedPages;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks the documentation that is packaged in the jar and served by each node. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ServedPagesIT {
  @Test
  void everyLinkLeadsToAPageAndAnAnchor(TestCluster cluster) throws Exception {
    ServedPages.from(cluster.client(0)).assertAllPagesAndAnchorsExist();
  }
}

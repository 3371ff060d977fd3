package aitta.server.strong.replica;

import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.TableId;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test a Raft replica on a real disk, as the sole owner of its range. */
abstract class WithSoleReplica {
  static final TableId TABLE = TableId.log(RaftReplicaUnderTest.RANGE);

  @TempDir Path dir;
  TestSystem system;
  RaftReplicaUnderTest replica;

  @BeforeEach
  void open() {
    system = TestSystem.real(dir);
    replica = new RaftReplicaUnderTest(system, TABLE);
  }

  @AfterEach
  void close() {
    system.close();
  }
}

package aitta.simulation.disk;

import aitta.server.persistence.state.ScanWalk;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OpenDiskTest {
  @Test
  void simulatedDiskSupportsForwardAndBackwardScansLikeTheRealStore() {
    OpenDisk disk = new OpenDisk(new SimulatedDisk("n1"));
    TableId table = TableId.range(3, 1);
    List<RowChange> rows =
        IntStream.of(1, 2, 3, 90, 200, 254)
            .mapToObj(row -> new byte[] {(byte) row})
            .map(row -> RowChange.put(row, row))
            .toList();
    disk.apply(table, 1, rows, new byte[0]);
    try (RowScan all = disk.scan(table, new byte[0], null);
        RowScan some = disk.scan(table, new byte[] {3}, new byte[] {(byte) 200})) {
      ScanWalk.check(all, List.of(1, 2, 3, 90, 200, 254), new Random(1));
      ScanWalk.check(some, List.of(3, 90), new Random(1));
    }
  }
}

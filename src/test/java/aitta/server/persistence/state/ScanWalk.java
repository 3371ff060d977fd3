package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.table.RowScan;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/**
 * Moves a scan randomly forward and backward, and compares each row with a list of expected rows.
 */
public final class ScanWalk {
  private ScanWalk() {}

  /**
   * Checks 2,000 random steps of a scan.
   *
   * @param rows the one-byte keys of all rows that the scan should contain, in order
   */
  public static void check(RowScan scan, List<Integer> rows, Random random) {
    check(scan, rows, random, 2000);
  }

  static void check(RowScan scan, List<Integer> rows, Random random, int steps) {
    int next = 0; // the index of the row that next() should move to
    boolean isAtRow = false;
    for (int i = 0; i < steps; i++) {
      int step = random.nextInt(20);
      if (step == 0) {
        int row = random.nextInt(256);
        scan.seek(new byte[] {(byte) row});
        next = (int) rows.stream().filter(one -> one < row).count();
        isAtRow = false;
      } else if (random.nextInt(20) < 11) {
        isAtRow = next < rows.size();
        assertThat(scan.next()).isEqualTo(isAtRow);
        next += isAtRow ? 1 : 0;
      } else {
        int before = isAtRow ? next - 2 : next - 1;
        isAtRow = before >= 0;
        assertThat(scan.previous()).isEqualTo(isAtRow);
        next = before + 1;
      }
      if (isAtRow) {
        assertThat(scan.row()).isEqualTo(new byte[] {rows.get(next - 1).byteValue()});
        assertThat(Arrays.equals(scan.value(), scan.row())).isTrue();
      }
    }
  }
}

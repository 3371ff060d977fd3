package aitta.server.backup.format;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.version.Siblings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MergedRowsTest {
  private final List<Integer> valuesRead = new ArrayList<>();

  /** A source with one row, whose name is its number. */
  private final class OneRow implements SavedRows {
    private final int number;
    private boolean isRead;

    OneRow(int number) {
      this.number = number;
    }

    @Override
    public byte[] next() {
      byte[] row = isRead ? null : new byte[] {(byte) number};
      isRead = true;
      return row;
    }

    @Override
    public Siblings siblings() {
      valuesRead.add(number);
      return Siblings.EMPTY;
    }
  }

  /** Each file of a backup is itself a merge, of its rows and its garbage-collected keys. */
  @Test
  void nestedMergeReadsOnlyTheValuesOfTheCurrentKey() throws IOException {
    List<MergedRows> files =
        IntStream.range(0, 100).mapToObj(i -> new MergedRows(List.of(new OneRow(i)))).toList();
    MergedRows rows = new MergedRows(files);
    assertThat(rows.next()).containsExactly(0);
    rows.siblings();

    assertThat(valuesRead).containsExactly(0);
  }
}

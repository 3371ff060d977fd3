package aitta.server.strong.table;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.TableId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LostRaftLogsTest {
  private static final TableId DAMAGED = TableId.log(7);

  private final List<String> steps = new ArrayList<>();
  private final LostRaftLogs lost =
      new LostRaftLogs(
          List.of(),
          1,
          (ranges, loss) -> steps.add("note " + ranges + " as loss " + loss),
          table -> {
            steps.add("drop " + table.taken());
            return table.next();
          });

  @Test
  void replacementTableIsCreatedBeforeTheDamagedTableIsDropped() {
    lost.replace(DAMAGED, next -> steps.add("begin " + next.taken()));
    assertThat(steps).containsExactly("note [7] as loss 2", "begin 1", "drop 0");
  }

  @Test
  void damagedTableIsKeptIfTheDiskHasNoSpaceForItsReplacement() {
    assertThatThrownBy(
            () ->
                lost.replace(
                    DAMAGED,
                    next -> {
                      throw new DiskFullException("no room", null);
                    }))
        .isInstanceOf(DiskFullException.class);
    assertThat(steps).containsExactly("note [7] as loss 2");
  }
}

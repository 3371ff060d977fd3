package aitta.server.cluster.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteWindowTest {
  private final WriteWindow window = new WriteWindow(100);
  private final List<String> started = new ArrayList<>();

  private WriteWindow.Permit request(String name, long bytes) {
    return window.request(bytes, () -> started.add(name));
  }

  @Test
  void writeWaitsUntilEarlierWritesLeaveEnoughRoom() {
    WriteWindow.Permit first = request("first", 40);
    WriteWindow.Permit second = request("second", 60);
    request("third", 50);
    first.release();
    assertThat(started).containsExactly("first", "second");
    second.release();
    assertThat(started).containsExactly("first", "second", "third");
  }

  @Test
  void writeLargerThanTheWindowRunsByItselfAndIsNotOvertaken() {
    WriteWindow.Permit first = request("first", 10);
    WriteWindow.Permit huge = request("huge", 500);
    request("last", 10);
    assertThat(started).containsExactly("first");
    first.release();
    assertThat(started).containsExactly("first", "huge");
    huge.release();
    assertThat(started).containsExactly("first", "huge", "last");
  }

  @Test
  void writeThatGivesUpWaitingUnblocksLaterWritesButFreesNoBytes() {
    request("first", 60);
    WriteWindow.Permit impatient = request("impatient", 60);
    request("fits", 40);
    request("does not fit", 10);
    impatient.release();
    assertThat(started).containsExactly("first", "fits");
  }
}

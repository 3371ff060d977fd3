package aitta.server.frontend.http.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.http.response.Refusal;
import org.junit.jupiter.api.Test;

/** Pins the format of listing cursors, which clients pass between nodes of different releases. */
class CursorTest {
  private static final String ROW = "grain/rye\377";
  private static final String CURSOR = "AUJzT2tncmFpbi9yeWX_";

  @Test
  void cursorOfTheFirstReleaseIsStillWrittenAndAccepted() throws Refusal {
    assertThat(Cursor.encode(ROW)).isEqualTo(CURSOR);
    assertThat(Cursor.decode(CURSOR, "", "")).isEqualTo(ROW);
  }
}

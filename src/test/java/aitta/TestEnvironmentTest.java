package aitta;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class TestEnvironmentTest {
  /** With such a variable, a test could write into the user's own cluster or object store. */
  @Test
  void buildHidesTheUsersSettingsFromTests() {
    assertThat(System.getenv().keySet()).noneMatch(name -> name.matches("(AITTA|AWS)_.*"));
  }
}

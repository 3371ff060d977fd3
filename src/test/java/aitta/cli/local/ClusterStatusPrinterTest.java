package aitta.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClusterStatusPrinterTest {
  @Test
  void exitCodeNamesASignalOnlyIfThatSignalExists() {
    assertThat(ClusterStatusPrinter.describeExit(137)).isEqualTo("code 137 (signal 9)");
    assertThat(ClusterStatusPrinter.describeExit(128)).isEqualTo("code 128");
    assertThat(ClusterStatusPrinter.describeExit(255)).isEqualTo("code 255");
  }
}

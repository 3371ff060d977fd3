package aitta.cli;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.security.PeerSecret;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecretCommandTest {
  @TempDir Path folder;
  private final CommandLineRun aitta = new CommandLineRun();

  @Test
  void appendsSecretsToAFileThatOnlyItsOwnerCanRead() throws Exception {
    Path file = folder.resolve("secret");
    assertThat(aitta.run("secret --file " + file)).isZero();
    assertThat(aitta.out()).isEmpty();
    String first = Files.readString(file);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(aitta.run("secret --file " + file)).isZero();
    assertThat(Files.readString(file)).startsWith(first).hasLineCount(2);
    assertThat(PeerSecret.parse(Files.readString(file))).hasSize(2);
  }

  @Test
  void printsTheGeneratedSecretIfNoOutputFileIsGiven() throws Exception {
    assertThat(aitta.run("secret")).isZero();
    assertThat(PeerSecret.parse(aitta.out())).hasSize(1);
  }

  @Test
  void refusesToAppendASecretToAFileThatContainsAccessTokens() throws Exception {
    Path file = folder.resolve("tokens");
    aitta.run("token ops admin --file " + file);
    String before = Files.readString(file);
    assertThat(aitta.run("secret --file " + file)).isEqualTo(2);
    assertThat(aitta.err()).contains("line 1 is not a secret");
    assertThat(Files.readString(file)).isEqualTo(before);
  }
}

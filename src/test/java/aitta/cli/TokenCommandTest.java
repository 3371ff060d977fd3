package aitta.cli;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.output.Console;
import aitta.server.support.security.Grant;
import aitta.server.support.security.Principal;
import aitta.server.support.security.Role;
import aitta.server.support.security.TokenTable;
import aitta.server.support.security.TokensFile;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TokenCommandTest {
  @TempDir Path folder;
  private final CommandLineRun aitta = new CommandLineRun();

  @Test
  void printedAccessTokenAuthenticatesAgainstTheGeneratedTokenFile() throws Exception {
    Path file = folder.resolve("tokens");
    assertThat(aitta.run("token ops admin --file " + file)).isZero();
    String ops = aitta.out().strip();
    assertThat(aitta.run("token shop writer:shop- reader:stock --file " + file)).isZero();
    String shop = aitta.out().strip();
    String text = Files.readString(file);
    assertThat(text.lines()).hasSize(2);
    assertThat(text).doesNotContain(ops, shop);
    assertThat(TokensFile.parse(text).authenticate(ops).mayEverywhere(Role.ADMIN)).isTrue();
    assertThat(TokensFile.parse(text).authenticate(shop))
        .isEqualTo(
            new Principal(
                "shop", List.of(new Grant(Role.WRITER, "shop-"), new Grant(Role.READER, "stock"))));
    assertThat(Files.getPosixFilePermissions(file)).hasSize(3);
  }

  @Test
  void printsBothTheAccessTokenAndItsTokenFileEntryIfNoFileIsGiven() throws Exception {
    assertThat(aitta.run("token ci reader")).isZero();
    List<String> lines = aitta.out().lines().map(line -> line.substring(22)).toList();
    assertThat(TokensFile.parse(lines.get(1)).authenticate(lines.get(0)).id()).isEqualTo("ci");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "token",
        "token a",
        "token a root",
        "token a.b admin",
        "token a admin:*",
        "token a writer:",
        "token a reader writer:",
        "token a --replace",
        "token a admin --keep 1h",
        "token a --replace --file no-such-file"
      })
  void invalidArgumentsExitWithCodeTwo(String call) {
    assertThat(aitta.run(call)).isEqualTo(2);
    assertThat(aitta.out()).isEmpty();
  }

  @Test
  void replacementTokenInheritsTheRolesOfTheOldToken() throws Exception {
    Path file = folder.resolve("tokens");
    String old = createToken("token shop writer:shop- reader --file " + file);
    String other = createToken("token ops admin --file " + file);
    Files.writeString(file, "# ours\n" + Files.readString(file));
    String next = createToken("token shop --replace --keep 1h --file " + file);
    TokenTable table = TokensFile.parse(Files.readString(file));
    assertThat(table.authenticate(next)).isEqualTo(table.authenticate(old)).isNotNull();
    assertThat(Files.readString(file)).startsWith("# ours").contains("\"until\":\"");

    String last = createToken("token shop reader --replace --file " + file);
    assertThat(aitta.err()).contains("roles: [writer:shop-, reader] -> [reader]");
    assertThat(aitta.run("token shpo reader --replace --file " + file)).isEqualTo(2);
    table = TokensFile.parse(Files.readString(file));
    assertThat(table.authenticate(old)).isNull();
    assertThat(table.authenticate(next)).isNull();
    assertThat(table.authenticate(last).grants()).containsExactly(new Grant(Role.READER, ""));
    assertThat(table.authenticate(other)).isNotNull();
    assertThat(Files.readString(file)).hasLineCount(3);
  }

  private String createToken(String call) {
    assertThat(aitta.run(call)).as(aitta.err()).isZero();
    return aitta.out().strip();
  }

  @Test
  void duplicateTokenIdIsRejectedWithoutChangingTheTokenFile() throws Exception {
    Path file = folder.resolve("tokens");
    aitta.run("token ops admin --file " + file);
    String before = Files.readString(file);
    assertThat(aitta.run("token ops admin --file " + file)).isEqualTo(2);
    assertThat(aitta.err()).contains("'ops' occurs twice");
    assertThat(Files.readString(file)).isEqualTo(before);
  }

  @Test
  void emptyFileIsWrittenInPlace() throws Exception {
    Path file = Files.createFile(folder.resolve("tokens"));
    createToken("token ops admin --file " + Files.createSymbolicLink(folder.resolve("link"), file));
    assertThat(file).content().contains("ops");
  }

  @ParameterizedTest
  @ValueSource(strings = {"token ops admin", "secret", "completion"})
  void failsIfTheOutputCannotBeWritten(String line) {
    PrintStream closed = new PrintStream(OutputStream.nullOutputStream());
    closed.close();
    Console console = new Console(System.in, closed, closed, false);
    assertThat(CommandLineRun.commandLine(console).execute(line.split(" "))).isEqualTo(1);
  }
}

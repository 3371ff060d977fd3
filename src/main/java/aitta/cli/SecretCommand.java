package aitta.cli;

import aitta.cli.option.ExitCodes;
import aitta.cli.subcommand.Subcommand;
import aitta.server.support.security.BadCredentialsException;
import aitta.server.support.security.PeerSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code aitta secret}: generates the shared secret with which nodes authenticate each other. It
 * contacts no node.
 */
@Command(
    name = "secret",
    description = {
      "Generate the secret that authenticates nodes to each other.",
      "The secret has 256 random bits. Generate it once, and copy the file that"
          + " AITTA_SECRET_FILE names to every node."
    })
final class SecretCommand extends Subcommand {
  @Option(
      names = "--file",
      paramLabel = "FILE",
      description =
          "Append the secret to FILE instead of printing it. A node accepts peers that use"
              + " any secret in the file, and uses the first one itself.")
  private @Nullable Path file;

  @Override
  public Integer call() throws IOException {
    String secret = PeerSecret.fresh(new SecureRandom());
    if (file == null) {
      console().out().println(secret);
      console().strictOutput().flush();
      return ExitCodes.OK;
    }
    if (!Files.exists(file)) {
      Files.createFile(
          file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }
    String before = Files.readString(file);
    String added = (before.isEmpty() || before.endsWith("\n") ? "" : "\n") + secret + "\n";
    try {
      PeerSecret.parse(before + added);
    } catch (BadCredentialsException e) {
      throw usageError(file + ": " + e.getMessage());
    }
    Files.writeString(file, added, StandardOpenOption.APPEND);
    return ExitCodes.OK;
  }
}

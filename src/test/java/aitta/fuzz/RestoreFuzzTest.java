package aitta.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.CommandLineRun;
import aitta.core.codec.Output;
import aitta.server.backup.format.ChecksummedBytes;
import aitta.server.backup.restore.RestoreBatch;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Adds a valid checksum to each input, and sends it to a node as a batch of restored keys. */
class RestoreFuzzTest extends FuzzTest {
  private NodeUnderTest node;

  @Override
  protected void open(Path directory) throws IOException {
    node = new NodeUnderTest(directory);
  }

  @Override
  protected List<String> seeds() throws IOException {
    assertThat(new CommandLineRun(node.node.url()).run("backup seeds")).isZero();
    List<String> seeds = new ArrayList<>();
    try (SavedCluster backup =
        SavedCluster.open(Directories.of(node.node.backups.resolve("seeds")), null)) {
      for (int range = 0; range < backup.ranges(); range++) {
        backup.visit(
            range,
            warning -> {},
            entry -> {
              byte[] batch = new RestoreBatch(List.of(new byte[16]), List.of(entry)).encode();
              seeds.add(text(Arrays.copyOf(batch, batch.length - Long.BYTES)));
            });
      }
    }
    return seeds;
  }

  @Override
  protected boolean run(byte[] input) throws IOException {
    String batch = text(ChecksummedBytes.seal(new Output(64).putRaw(input)));
    if (!node.accepts("POST /v1/cluster/restore?merge=true", batch)) {
      return false;
    }
    for (RestoreBatch.Entry entry : RestoreBatch.decode(bytes(batch)).entries()) {
      String key = entry.key().object().encodedName();
      node.send("GET /v1/buckets/" + entry.key().bucket() + "/keys/" + key, "");
    }
    return true;
  }

  @Override
  protected void close() throws IOException {
    node.close();
  }
}

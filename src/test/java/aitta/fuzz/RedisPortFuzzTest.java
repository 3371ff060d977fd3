package aitta.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.redis.Transcript;
import aitta.testing.TestLimits;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Sends each input to both Redis ports of a node. This test covers the commands that never reach
 * the leader of a range, and the cursors of {@code SCAN}.
 */
class RedisPortFuzzTest extends FuzzTest {
  private final Set<String> seedInputs = Set.copyOf(seeds());
  private NodeUnderTest node;

  @Override
  protected void open(Path directory) throws IOException {
    node = new NodeUnderTest(directory);
  }

  @Override
  protected List<String> seeds() {
    List<String> seeds =
        new ArrayList<>(
            List.of(
                "HELLO 3 SETNAME a\nCLIENT INFO\nCLIENT LIST\nCLIENT UNBLOCK 1\nRESET\n",
                "WATCH value\nMULTI\nINCR value\nBLPOP list 1\nEXEC\n",
                "SCAN 0 MATCH [a-z]* COUNT 2 TYPE set\nSCAN 549755813887\nHSCAN map 77 COUNT 1\n",
                "SUBSCRIBE a\nPSUBSCRIBE a*\nSSUBSCRIBE b\nPING\nUNSUBSCRIBE\n",
                "PUBLISH a b\nPUBSUB CHANNELS *\nPUBSUB NUMSUB a\n",
                "CLUSTER KEYSLOT a\nCLUSTER SHARDS\nCLUSTER COUNTKEYSINSLOT 7\nREADONLY\n",
                "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster\nROLE\nINFO keyspace\nWAIT 1 1\n",
                "CONFIG GET max*\nCONFIG SET notify-keyspace-events KEA\n",
                "COMMAND INFO get\nCOMMAND GETKEYS EVAL a 1 b\nCOMMAND COUNT\n",
                "SCRIPT LOAD 'return 1'\nSCRIPT EXISTS a\nEVALSHA a 1 b\n",
                "COPY stream copy DB 1 REPLACE\nSELECT 1\nKEYS *\nFLUSHDB\n",
                "PING\nXREAD COUNT 1 BLOCK 1 STREAMS stream 0\nBLMPOP 0.1 1 list LEFT COUNT 1\n",
                "*2\r\n$3\r\nGET\r\n$5\r\nvalue\r\n"));
    seeds.addAll(Transcript.commands("connections"));
    return seeds;
  }

  @Override
  protected boolean run(byte[] input) throws IOException {
    return send(node.node.redisPort, input) | send(node.node.redisClusterPort, input);
  }

  private boolean send(int port, byte[] input) throws IOException {
    ByteArrayOutputStream replies = new ByteArrayOutputStream();
    try (Socket socket = new Socket("127.0.0.1", port)) {
      socket.setSoTimeout(TestLimits.WAIT_MILLIS);
      socket.setSoLinger(true, 0); // Closed connections must not use up the ephemeral ports.
      socket.getOutputStream().write(input);
      if (seedInputs.contains(text(input))) {
        // A seed must get a reply, but a node that has stalled drops the commands of a closed
        // client.
        replies.write(socket.getInputStream().readNBytes(1));
        // The remaining commands still run if the close follows further input closely.
        socket.getOutputStream().write('\n');
      }
      socket.shutdownOutput();
      socket.getInputStream().transferTo(replies);
    } catch (SocketException e) {
      // The node resets a connection whose input it refuses without reading all of it.
    }
    assertThat(text(replies.toByteArray())).doesNotContain("-ERR internal error");
    return replies.size() > 0;
  }

  @Override
  protected void close() throws IOException {
    node.close();
  }
}

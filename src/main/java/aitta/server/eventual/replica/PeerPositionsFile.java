package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.server.cluster.membership.directory.DataDirectory;
import java.io.IOException;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the known positions of other owners' replicas. Each replica also writes them with its next
 * event, but a range without writes may never have one. Safe for use by many threads.
 */
public final class PeerPositionsFile {
  private static final Logger LOG = LoggerFactory.getLogger(PeerPositionsFile.class);

  private final DataDirectory directory;
  private final PeerPositions positions;
  private byte[] stored = new byte[0];
  private boolean isFailing; // the log says so already

  /** Reads the positions stored earlier. */
  public PeerPositionsFile(DataDirectory directory, PeerPositions positions) {
    this.directory = directory;
    this.positions = positions;
    try {
      directory.peerPositions().ifPresent(positions::restore);
    } catch (IOException | MalformedException e) {
      LOG.error("Cannot read the positions of other owners' replicas: {}", e.getMessage());
    }
  }

  /** Stores the positions if they have changed. Blocks on the disk. */
  public synchronized void keep() {
    byte[] now = positions.encode();
    if (Arrays.equals(now, stored)) {
      return;
    }
    try {
      directory.keepPeerPositions(now);
      stored = now;
      isFailing = false;
    } catch (IOException e) {
      if (!isFailing) {
        LOG.error("Cannot store the positions of other owners' replicas: {}", e.getMessage());
      }
      isFailing = true;
    }
  }
}

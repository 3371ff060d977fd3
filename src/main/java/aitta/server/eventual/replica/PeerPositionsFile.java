package aitta.server.eventual.replica;

import aitta.core.codec.MalformedException;
import aitta.server.cluster.membership.directory.DataDirectory;
import java.io.IOException;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves the {@link PeerPositions} of all ranges to a file. Each replica also persists them with its
 * next event, but a range without writes may never have another event. This class is thread-safe.
 */
public final class PeerPositionsFile {
  private static final Logger LOG = LoggerFactory.getLogger(PeerPositionsFile.class);

  private final DataDirectory directory;
  private final PeerPositions positions;
  private byte[] stored = new byte[0];
  private boolean isFailing; // Prevents logging the same failure repeatedly.

  /**
   * Loads the peers' saved sequence numbers into {@code positions}. An unreadable file is logged
   * and ignored.
   */
  public PeerPositionsFile(DataDirectory directory, PeerPositions positions) {
    this.directory = directory;
    this.positions = positions;
    try {
      directory.peerPositions().ifPresent(positions::restore);
    } catch (IOException | MalformedException e) {
      LOG.error(
          "Ignoring the unreadable file of peer sequence numbers; check the disk for errors: {}",
          e.getMessage());
    }
  }

  /**
   * Writes the peers' sequence numbers to the file if they have changed. This method blocks on disk
   * I/O.
   */
  public synchronized void save() {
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
        LOG.error(
            "Cannot write the file of peer sequence numbers; check that the data directory is writable and has free space: {}",
            e.getMessage());
      }
      isFailing = true;
    }
  }
}

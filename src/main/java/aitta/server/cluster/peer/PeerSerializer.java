package aitta.server.cluster.peer;

import aitta.server.support.serialization.ManifestSerializer;
import java.util.List;

/**
 * The Pekko serializer for the bundles and chunks that nodes send to each other's {@link
 * PeerEndpoint}.
 */
public final class PeerSerializer extends ManifestSerializer {
  public PeerSerializer() {
    super(
        7603,
        List.of(
            new Format<>("b", Bundle.class, Bundle::encode, Bundle::decode),
            new Format<>("c", Chunk.class, Chunk::encode, Chunk::decode)));
  }
}

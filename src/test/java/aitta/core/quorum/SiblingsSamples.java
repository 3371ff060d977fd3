package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;
import java.util.stream.Stream;

/** Builds small sets of siblings for the tests of read and write rounds. */
final class SiblingsSamples {
  private SiblingsSamples() {}

  static List<NodeId> nodes(String... names) {
    return Stream.of(names).map(NodeId::new).toList();
  }

  static NodeId node(String name) {
    return new NodeId(name);
  }

  static Version version(long writer, long counter) {
    return new Version(
        new Dot(writer, counter),
        counter << 16,
        false,
        false,
        0,
        Version.DEFAULT_TYPE,
        "",
        new byte[] {(byte) writer, (byte) counter});
  }

  /** Returns {@code base} after a write that supersedes all of its versions. */
  static Siblings overwritten(Siblings base, long writer, long counter) {
    return base.write(base.context(), version(writer, counter));
  }

  /** Returns {@code base} after a write that supersedes nothing, and so adds a sibling. */
  static Siblings withSibling(Siblings base, long writer, long counter) {
    return base.write(Context.EMPTY, version(writer, counter));
  }

  static Siblings deleted(Siblings base, long writer, long counter) {
    return base.write(
        base.context(), Version.tombstone(new Dot(writer, counter), counter << 16, false));
  }
}

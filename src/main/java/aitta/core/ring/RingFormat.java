package aitta.core.ring;

import aitta.core.codec.Hashes;
import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.NodeId;
import aitta.core.ring.RingEntry.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Encodes a ring for storage and gossip. Fixed-size numbers are big-endian. A varint has seven bits
 * per byte, least significant first. A text is preceded by its length as a varint.
 *
 * <pre>
 * byte     format version: 1
 * text     ring id
 * byte     log2 Q
 * byte     the initial N
 * varint   number of node ids, then each id as text; "node" below is an index into this list
 * varint   number of members, then for each member:
 *            varint node, text zone, 8 bytes weight (IEEE 754), varint version,
 *            byte state (0 present, 1 removed, 2 leaving, 3 leaving by force), record terminator
 * Q times  varint epoch, byte forced (0 or 1), byte n, n varints (the owners),
 *            varint length, then the previous owners, if any, encoded like the owners
 * varint   version of the plan, then the plan as text; both are absent until a plan is set
 * 4 bytes  CRC32C of all preceding bytes
 * </pre>
 *
 * Later formats must keep the first byte and the last four. A new field needs a higher feature
 * level, because an older node would drop the field when it merges two rings.
 */
public final class RingFormat {
  private static final int FORMAT = 1;
  private static final int CRC_BYTES = 4;
  private static final int MAX_LOG_RANGES = 16;

  /** The member states, indexed by the byte that encodes them. */
  private static final List<State> STATES =
      List.of(State.PRESENT, State.REMOVED, State.LEAVING, State.LEAVING_BY_FORCE);

  private RingFormat() {}

  /**
   * Encodes a ring. The result takes about 7 bytes per range (with N = 3) and 40 bytes per member.
   */
  public static byte[] encode(Ring ring) {
    Output out = new Output(256 + 10 * ring.ranges()).putByte(FORMAT).putString(ring.id());
    out.putByte(Integer.numberOfTrailingZeros(ring.ranges())).putByte(ring.initialReplicas());
    Map<NodeId, Integer> index = writeNodes(ring, out);
    out.putVarint(ring.entries().size());
    for (RingEntry entry : ring.entries()) {
      out.putVarint(Objects.requireNonNull(index.get(entry.id())))
          .putString(entry.member().zone())
          .putLong(Double.doubleToLongBits(entry.member().weight()))
          .putVarint(entry.version())
          .putByte(STATES.indexOf(entry.state()))
          .endRecord();
    }
    for (ReplicaSet replicaSet : ring.replicaSets()) {
      out.putVarint(replicaSet.epoch());
      out.putByte(ring.forced().contains(replicaSet.range()) ? 1 : 0).putByte(replicaSet.n());
      writeAll(replicaSet.owners(), index, out);
      Output added = new Output(8);
      if (!replicaSet.before().isEmpty()) {
        writeAll(replicaSet.before(), index, added.putByte(replicaSet.before().size()));
      }
      out.putBytes(added.toBytes());
    }
    if (ring.planEntry().version() > 0) {
      out.putVarint(ring.planEntry().version()).putString(ring.plan().toString());
    }
    byte[] body = out.toBytes();
    return ByteBuffer.allocate(body.length + CRC_BYTES)
        .put(body)
        .putInt(Hashes.crc32c(body, body.length))
        .array();
  }

  private static void writeAll(List<NodeId> nodes, Map<NodeId, Integer> index, Output out) {
    nodes.forEach(node -> out.putVarint(Objects.requireNonNull(index.get(node))));
  }

  /**
   * Writes the list of node ids and returns the index of each id. The list includes owners whose
   * membership entry has not arrived by gossip yet.
   */
  private static Map<NodeId, Integer> writeNodes(Ring ring, Output out) {
    List<NodeId> nodes =
        Stream.concat(
                ring.entries().stream().map(RingEntry::id),
                ring.replicaSets().stream()
                    .flatMap(set -> Stream.concat(set.owners().stream(), set.before().stream())))
            .distinct()
            .sorted()
            .toList();
    Map<NodeId, Integer> index = new HashMap<>();
    out.putVarint(nodes.size());
    for (NodeId node : nodes) {
      index.put(node, index.size());
      out.putString(node.value());
    }
    return index;
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws MalformedException if the bytes are corrupt, truncated, of another format, or describe
   *     an invalid ring
   */
  public static Ring decode(byte[] bytes) {
    int length = bytes.length - CRC_BYTES;
    if (length <= 0) {
      throw new MalformedException(
          "the ring is truncated: expected more than " + bytes.length + " bytes");
    }
    int stored = ByteBuffer.wrap(bytes).getInt(length);
    int computed = Hashes.crc32c(bytes, length);
    if (stored != computed) {
      throw new MalformedException(
          "the ring is damaged: computed checksum %08x, but stored checksum %08x (%d bytes)"
              .formatted(computed, stored, bytes.length));
    }
    Input in = new Input(bytes, 0, length).expectFormat(FORMAT, "a ring");
    try {
      return read(in);
    } catch (IllegalArgumentException | IndexOutOfBoundsException | ArithmeticException e) {
      throw new MalformedException("the bytes describe an invalid ring: " + e.getMessage());
    }
  }

  private static Ring read(Input in) {
    String id = in.getString();
    int logRanges = in.getByte();
    if (logRanges > MAX_LOG_RANGES) {
      throw new MalformedException(
          "a ring can have at most 2^" + MAX_LOG_RANGES + " ranges, not 2^" + logRanges);
    }
    int replicas = in.getByte();
    List<NodeId> nodes = in.getList(2, () -> new NodeId(in.getString()));
    List<RingEntry> members = new ArrayList<>();
    for (int left = in.getCount(13); left > 0; left--) {
      NodeId node = nodes.get(intOf(in));
      RingMember member =
          new RingMember(node, in.getString(), Double.longBitsToDouble(in.getLong()));
      members.add(new RingEntry(member, intOf(in), STATES.get(in.getByte())));
      in.endRecord();
    }
    List<ReplicaSet> replicaSets = new ArrayList<>();
    Set<Integer> forced = new HashSet<>();
    for (int range = 0; range < 1 << logRanges; range++) {
      int epoch = intOf(in);
      if (in.getByte() == 1) {
        forced.add(range);
      }
      List<NodeId> owners = readAll(nodes, in);
      List<NodeId> before = readAll(nodes, new Input(in.getBytes()).optional());
      replicaSets.add(new ReplicaSet(range, epoch, owners, before));
    }
    int planVersion = intOf(in.optional());
    PlanEntry plan =
        planVersion == 0
            ? PlanEntry.initial(replicas)
            : new PlanEntry(ReplicationPlan.parse(in.getString()), planVersion);
    return new Ring(
        id, 1 << logRanges, replicas, plan, members, new ReplicaSets(replicaSets, forced));
  }

  private static List<NodeId> readAll(List<NodeId> nodes, Input in) {
    List<NodeId> read = new ArrayList<>();
    for (int left = in.getByte(); left > 0; left--) {
      read.add(nodes.get(intOf(in)));
    }
    return read;
  }

  private static int intOf(Input in) {
    return Math.toIntExact(in.getVarint());
  }
}

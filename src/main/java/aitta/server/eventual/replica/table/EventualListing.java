package aitta.server.eventual.replica.table;

import aitta.core.codec.Input;
import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.core.version.ClientView;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.cluster.engine.ListingScan;
import aitta.server.cluster.engine.ListingSource;
import aitta.server.cluster.engine.ReplicaView;
import aitta.server.cluster.peer.message.ListingMessage.ListRows;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Lists the keys of eventual buckets. It reads snapshots of the tables and does not involve the
 * replica actors.
 *
 * @param tables returns the table of a range, or null while the replica must not be listed
 * @param epochs returns the {@link ReplicaView#epoch} of a table
 * @param millis the wall clock, which determines whether a value has expired
 */
public record EventualListing(
    RowStore store,
    IntFunction<@Nullable TableId> tables,
    ToIntFunction<TableId> epochs,
    LongSupplier millis)
    implements ListingSource {
  /** A row name that sorts after all metadata and index rows and before every key row. */
  private static final String FIRST_KEY = "\u0002";

  @Override
  public Optional<ListingScan> open(int range, ListRows request) {
    TableId table = tables.apply(range);
    if (table == null) {
      return Optional.empty();
    }
    String index =
        switch (request.show()) {
          case CONFLICTS -> text(RowNames.CONFLICTS);
          case SIZES -> text(RowNames.SIZES);
          default -> "";
        };
    int epoch = epochs.applyAsInt(table);
    return SavedReplicas.view(scan(table, index, request), epoch)
        .passTo(view ->
            view.isComplete() && request.accepts(range, view.epoch())
                ? new Scan(request, index, view.rows())
                : null);
  }

  private RowScan scan(TableId table, String index, ListRows request) {
    if (request.show() == Show.HASHED) {
      byte[] end = bytes(ListRequest.prefixEnd(request.to()));
      return new LeafScan(store, table, bytes(request.from()), bytes(request.to()), end);
    }
    String from = request.from().compareTo(FIRST_KEY) < 0 ? FIRST_KEY : request.from();
    byte[] end = index.isEmpty() ? null : RowNames.endOf(bytes(index));
    return store.scan(
        table, bytes(index + from), request.to().isEmpty() ? end : bytes(index + request.to()));
  }

  private final class Scan implements ListingScan {
    private final ListRows request;
    // The prefix of the index being scanned, or empty when scanning key rows.
    private final String index;
    private final RowScan rows;
    private final long nowMillis = millis.getAsLong();
    private @Nullable String name;
    private long bytesRead;

    Scan(ListRows request, String index, RowScan rows) {
      this.request = request;
      this.index = index;
      this.rows = rows;
    }

    @Override
    public @Nullable String next() {
      if (!rows.next()) {
        return null;
      }
      name = text(rows.row()).substring(index.length());
      if (request.show() == Show.SIZES) {
        name = name.substring(0, name.indexOf('\0') + 1);
      }
      return name;
    }

    @Override
    public @Nullable ListEntry entry() {
      if (request.show() == Show.SIZES) {
        return size();
      }
      Objects.requireNonNull(name);
      boolean conflictsOnly = request.show() == Show.CONFLICTS;
      // Even a listing of names needs the value, because the key may be deleted.
      byte[] stored = conflictsOnly ? rows.get(bytes(name)) : rows.value();
      if (stored == null || stored.length == 0) {
        return null;
      }
      bytesRead += stored.length;
      Siblings siblings = SiblingsFormat.decode(stored);
      if (request.show() == Show.BUCKETS) {
        return siblings.hasLive(nowMillis) ? new ListEntry(name, List.of(), List.of()) : null;
      }
      List<Version> shown = ClientView.of(siblings, request.latest(), nowMillis).versions();
      return shown.size() > (conflictsOnly ? 1 : 0)
          ? ListEntry.of(name, shown, request.show())
          : null;
    }

    /**
     * Reads the bucket size counter at the scan's current row. Each counter covers the objects that
     * expire at about the same time. If that time has passed, this method skips all expired
     * counters and returns null.
     */
    private @Nullable ListEntry size() {
      String expiry =
          text(rows.row()).substring(index.length() + Objects.requireNonNull(name).length());
      RangeStatistics size = RangeStatistics.decode(rows.value());
      long left = expiry.isEmpty() ? 0 : new Input(bytes(expiry)).getLong() - nowMillis;
      if (!expiry.isEmpty() && left <= 0) {
        seek(name + RowNames.expirySuffix(nowMillis + 1));
        return null;
      }
      long expiring = expiry.isEmpty() ? 0 : size.keys();
      return new ListEntry(
          name, List.of(), List.of(size.keys(), size.bytes(), expiring, expiring * left / 1000));
    }

    @Override
    public void seek(String next) {
      rows.seek(bytes(index + next));
    }

    @Override
    public long bytesRead() {
      return bytesRead;
    }

    @Override
    public void close() {
      rows.close();
    }
  }

  private static String text(byte[] row) {
    return new String(row, StandardCharsets.ISO_8859_1);
  }

  private static byte[] bytes(String row) {
    return row.getBytes(StandardCharsets.ISO_8859_1);
  }
}

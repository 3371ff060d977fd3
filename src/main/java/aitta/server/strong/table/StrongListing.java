package aitta.server.strong.table;

import static aitta.core.strong.RangeListing.bytes;
import static aitta.core.strong.RangeListing.text;

import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.core.strong.RangeListing;
import aitta.core.strong.row.LogTime;
import aitta.server.cluster.engine.ListingScan;
import aitta.server.cluster.engine.ListingSource;
import aitta.server.cluster.peer.message.ListingMessage.ListRows;
import aitta.server.persistence.state.table.RowScan;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lists the objects of strong buckets. It reads snapshots of the tables and does not involve the
 * Raft replicas.
 */
public record StrongListing(RaftTables tables) implements ListingSource {
  @Override
  public Optional<ListingScan> open(int range, ListRows request) {
    if (request.show() == Show.CONFLICTS) {
      return Optional.of(ListingScan.EMPTY);
    }

    String index = request.show() == Show.SIZES ? RangeListing.SIZES : RangeListing.OBJECTS;
    String to = request.to().isEmpty() ? ListRequest.prefixEnd(index) : index + request.to();
    // A leader that has just been confirmed needs no further proof that it is current.
    return tables
        .view(range, bytes(index + request.from()), bytes(to))
        .passTo(view ->
            (request.ledOnly() ? view.isComplete() : view.isAuthoritative())
                ? new Scan(request.show(), index, view.rows(), tables.time(range, view.rows()))
                : null);
  }

  private static final class Scan implements ListingScan {
    private final Show show;
    private final String index; // prefix of the scanned rows
    private final RowScan rows;
    private final LogTime time;
    private @Nullable String name;
    private long bytesRead;

    Scan(Show show, String index, RowScan rows, LogTime time) {
      this.show = show;
      this.index = index;
      this.rows = rows;
      this.time = time;
    }

    @Override
    public @Nullable String next() {
      if (!rows.next()) {
        return null;
      }
      name = text(rows.row()).substring(index.length());
      if (show == Show.SIZES) {
        name = name.substring(0, name.indexOf('\0') + 1);
      }
      return name;
    }

    @Override
    public @Nullable ListEntry entry() {
      byte[] stored = rows.value();
      bytesRead += stored.length;
      return RangeListing.entry(Objects.requireNonNull(name), stored, show, time);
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
}

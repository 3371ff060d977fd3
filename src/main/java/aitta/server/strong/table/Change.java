package aitta.server.strong.table;

import aitta.core.codec.Rope;
import aitta.core.raft.Entry;
import aitta.core.strong.row.EntryEffects;

/**
 * The content of a Raft entry that changes objects. It is kept in encoded form and decoded only
 * when it is applied.
 */
public final class Change implements Entry.Content {
  private final Rope bytes;

  public Change(Rope bytes) {
    this.bytes = bytes;
  }

  public Change(EntryEffects effects) {
    this(effects.encode());
  }

  public Rope bytes() {
    return bytes;
  }

  /** Decodes the row changes. */
  public EntryEffects effects() {
    return EntryEffects.decode(bytes);
  }

  @Override
  public int sizeBytes() {
    return bytes.size();
  }
}

package aitta.server.strong.table;

import aitta.core.raft.Entry;
import aitta.core.strong.row.EntryEffects;

/**
 * The content of a Raft entry that changes objects. It is kept in encoded form and decoded only
 * when it is applied.
 */
public final class Change implements Entry.Content {
  private final byte[] bytes;
  private EntryEffects effects;

  public Change(byte[] bytes) {
    this.bytes = bytes;
  }

  public Change(EntryEffects effects) {
    this(effects.encode());
    this.effects = effects;
  }

  public byte[] bytes() {
    return bytes;
  }

  /** Returns the decoded row changes. Any cached decoded form is released to save memory. */
  public EntryEffects takeEffects() {
    EntryEffects taken = effects == null ? EntryEffects.decode(bytes) : effects;
    effects = null;
    return taken;
  }

  @Override
  public int sizeBytes() {
    return bytes.length;
  }
}

package aitta.server.strong.table;

import aitta.core.raft.Entry;
import aitta.core.strong.row.EntryEffects;

/** Content of an entry that changes objects. Decoded where it is applied, and not before. */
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

  /** Returns what it does, and keeps just the bytes from now on. */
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

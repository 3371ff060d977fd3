package aitta.server.log;

import aitta.core.log.Entry;
import aitta.core.strong.EntryEffects;

/** Content of an entry that changes objects. Decoded where it is applied, and not before. */
final class Change implements Entry.Content {
  private final byte[] bytes;
  private EntryEffects effects;

  Change(byte[] bytes) {
    this.bytes = bytes;
  }

  Change(EntryEffects effects) {
    this(effects.encode());
    this.effects = effects;
  }

  byte[] bytes() {
    return bytes;
  }

  /** Returns what it does, and keeps just the bytes from now on. */
  EntryEffects takeEffects() {
    EntryEffects taken = effects == null ? EntryEffects.decode(bytes) : effects;
    effects = null;
    return taken;
  }

  @Override
  public int sizeBytes() {
    return bytes.length;
  }
}

package aitta.core.strong.request;

import aitta.core.model.Key;
import aitta.core.request.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.StoredObject;
import aitta.core.strong.row.Notice;
import org.jspecify.annotations.Nullable;

/** Translates the writes of the HTTP API into Redis keyspace notifications. */
final class WriteNotices {
  private WriteNotices() {}

  /**
   * Queues the notifications for a completed write. List elements and stream entries, which an
   * import writes one by one, produce none.
   *
   * @param before the object before the write, or null if it did not exist
   */
  static void add(
      ObjectStore objects,
      Key key,
      Request.@Nullable Content content,
      @Nullable StoredObject before) {
    Key object = key.object();
    StoredObject after = objects.find(object);
    if ((before == null ? 0 : before.change()) == (after == null ? 0 : after.change())) {
      return;
    }
    if (content != null && content.isPresent()) {
      boolean isEndless = content.expiresAtMillis() == ObjectStore.NEVER;
      objects.addNotice(new Notice.Changed(object, 'g', isEndless ? "persist" : "expire"));
    } else if (key.isPart()) {
      addField(objects, key, content == null);
    } else if (content != null) {
      objects.addNotice(new Notice.Changed(object, '$', "set"));
    }
    if (after == null) {
      objects.addNotice(new Notice.Changed(object, 'g', "del"));
    }
  }

  private static void addField(ObjectStore objects, Key key, boolean isRemoved) {
    Key object = key.object();
    switch (key.partKind()) {
      case MAP -> objects.addNotice(new Notice.Changed(object, 'h', isRemoved ? "hdel" : "hset"));
      case SET -> objects.addNotice(new Notice.Changed(object, 's', isRemoved ? "srem" : "sadd"));
      case RANKING ->
          objects.addNotice(new Notice.Changed(object, 'z', isRemoved ? "zrem" : "zadd"));
      default -> {}
    }
  }
}

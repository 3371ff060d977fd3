package aitta.server.frontend.redis.command;

import aitta.core.model.Key;
import aitta.core.strong.Fields;
import aitta.core.strong.Fields.Field;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredList;
import aitta.core.strong.StoredObject;
import aitta.core.strong.StoredSortedSet;
import aitta.core.strong.StreamEntries;
import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.random.RandomGenerator;

/**
 * A command on data that runs now, at the leader of its keys. What it reads counts against a limit
 * of memory, as it is likely to be in the reply.
 */
public final class Call extends Arguments {
  public static final byte[] NOTHING = {};

  /** Bytes for an element beside its own. */
  private static final int ELEMENT = 64;

  /** Largest reply: it is sent from node to node as one message. */
  private static final long MAX_BYTES = 64L << 20;

  private static final int DIGITS = 38;
  private static final int DECIMALS = 17; // as Redis has them

  private final CommandRequest request;
  private final String bucket;
  private final ObjectStore objects;
  private final RandomGenerator random;
  private final Cursors cursors;
  private final RunningScripts scripts;
  private final boolean hasWaited;
  private long taken;
  private int looked;

  /**
   * @param hasWaited whether the client waits since some time
   */
  public Call(
      List<byte[]> arguments,
      CommandRequest request,
      String bucket,
      ObjectStore objects,
      RandomGenerator random,
      Cursors cursors,
      RunningScripts scripts,
      boolean hasWaited) {
    super(arguments);
    this.request = request;
    this.bucket = bucket;
    this.objects = objects;
    this.random = random;
    this.cursors = cursors;
    this.scripts = scripts;
    this.hasWaited = hasWaited;
  }

  /** A command that runs as a part of this one. */
  public Call within(List<byte[]> other) {
    return new Call(
        other, request.asTransaction(List.of()), bucket, objects, random, cursors, scripts, false);
  }

  public RunningScripts scripts() {
    return scripts;
  }

  public ObjectStore objects() {
    return objects;
  }

  public String bucket() {
    return bucket;
  }

  public RandomGenerator random() {
    return random;
  }

  public Cursors cursors() {
    return cursors;
  }

  /** Whether the client is blocked, and its command is running again. */
  public boolean hasWaited() {
    return hasWaited;
  }

  public boolean isOfTransaction() {
    return request.isTransaction();
  }

  /**
   * Finds the first of some objects that is there, for a command that else waits for one of them.
   * Where it has waited, it takes no notice of others that have their names now.
   *
   * @return null for none
   */
  public Key first(List<Key> keys, ObjectType kind) {
    for (Key key : keys) {
      StoredObject found = objects.find(key);
      if (found != null && (found.kind() == kind || !hasWaited)) {
        objects.find(key, kind);
        return key;
      }
    }
    return null;
  }

  /**
   * Lets the client wait until one of these objects changes; then the command runs again. In
   * transactions and scripts nobody waits.
   *
   * @param nothing reply if it does not wait, or not so long
   */
  public Reply await(List<Key> keys, Reply nothing) {
    return await(keys, nothing, arguments());
  }

  /**
   * Lets the client wait, as above.
   *
   * @param again the command in a form that means the same later
   */
  public Reply await(List<Key> keys, Reply nothing, List<byte[]> again) {
    throw new NothingYetException(keys.stream().filter(Key::isStorable).toList(), nothing, again);
  }

  public long now() {
    return objects.millis();
  }

  /** Counts what is kept for the reply. Fails if that is too much. */
  public void take(long bytes) {
    taken += bytes + ELEMENT;
    checkReply(taken);
  }

  /** Refuses a reply of too many bytes. */
  public void checkReply(long bytes) {
    if (bytes > request.maxBytes()) {
      throw RedisError.noMemory(request.maxBytes());
    }
    if (bytes > MAX_BYTES) {
      throw new RedisError(
          "ERR a reply may have up to " + (MAX_BYTES >> 20) + " MiB; ask for a part of it");
    }
  }

  /** Counts a key or member that is looked at, as all other commands wait meanwhile. */
  public void look() {
    if (++looked > MOST) {
      throw new RedisError(
          "ERR a command looks at up to " + MOST + " keys or members; SCAN and the like show all");
    }
  }

  /** The key that a command on one key is about. */
  public Key key() {
    return key(1);
  }

  public Key key(int at) {
    return key(bytes(at));
  }

  /** Returns a key. One that is empty or too long reads as absent, and cannot be written. */
  public Key key(byte[] name) {
    return Key.ofAnyLength(bucket, name);
  }

  /** The arguments from one on as keys. */
  public List<Key> keysFrom(int at) {
    return from(at).stream().map(this::key).toList();
  }

  /**
   * The keys behind an argument that says how many there are.
   *
   * @param none error where that is not at least one
   * @param tooFew error where there are fewer
   */
  public List<Key> keysBehind(int at, String none, String tooFew) {
    long count = atLeast(1, at, none);
    if (count > size() - at - 1) {
      throw new RedisError(tooFew);
    }
    return arguments().subList(at + 1, at + 1 + (int) count).stream().map(this::key).toList();
  }

  /** The bytes of a value; null for none. */
  public byte[] value(Key key) {
    byte[] value = objects.value(key);
    take(value == null ? 0 : value.length);
    return value;
  }

  /** When a value ends for which no time was given, ms since 1970. */
  public long usualExpiry() {
    return request.ttlMillis() == 0 ? ObjectStore.NEVER : now() + request.ttlMillis();
  }

  /** Sets a value for which no time was given. */
  public void set(Key key, byte[] value) {
    objects.setValue(key, checked(value), usualExpiry());
  }

  /** Changes a value, which keeps all else; a new one ends at the usual time. */
  public void change(Key key, byte[] value) {
    if (objects.find(key) == null) {
      set(key, value);
    } else {
      objects.changeValue(key, checked(value));
    }
  }

  /**
   * Has others told of a change of a key once it is decided.
   *
   * @param kind letter of the kind of event, as {@code notify-keyspace-events} has them
   * @param event as Redis names it
   */
  public void tell(Key key, char kind, String event) {
    if (key.isStorable()) {
      objects.note(new Notice.Changed(key, kind, event));
    }
  }

  /** Whether the keyspace events {@code keymiss} and {@code new} are enabled. */
  public boolean hasSeldomEvents() {
    return request.hasSeldomEvents();
  }

  /** Has others told of what was removed from an object, and that it is gone if nothing is left. */
  public void tellOfRemoval(Key key, char kind, String event) {
    tell(key, kind, event);
    if (objects.find(key) == null) {
      tell(key, 'g', "del");
    }
  }

  /** Name of an event that is called as the command. */
  public String ownName() {
    return word(0).toLowerCase(Locale.ROOT);
  }

  /** Deletes an object, and has others told if there was one. */
  public boolean delete(Key key) {
    boolean isDone = objects.delete(key);
    if (isDone) {
      tell(key, 'g', "del");
    }
    return isDone;
  }

  /** Refuses a value that is too large. */
  public byte[] checked(byte[] value) {
    checkSize(value.length);
    return value;
  }

  public void checkSize(long size) {
    RedisError.checkSize(size, request.maxValueBytes());
  }

  /** An argument as the name of a field that may be added. */
  public byte[] name(int at) {
    return checked(bytes(at));
  }

  /** Fields of the object that a command on one key is about. */
  public Fields fields(ObjectType kind) {
    return objects.fields(key(), kind);
  }

  public StoredSortedSet sortedSet() {
    return objects.sortedSet(key());
  }

  public StoredList list() {
    return objects.list(key());
  }

  public StreamEntries stream() {
    return objects.stream(key());
  }

  /** Finds the type of an object as Redis names it. */
  public String typeOf(StoredObject object) {
    return switch (object.kind()) {
      case VALUE -> "string";
      case MAP -> "hash";
      case SET -> "set";
      case SORTED_SET -> "zset";
      case LIST -> "list";
      case STREAM -> "stream";
    };
  }

  /** Reads fields for the reply. */
  public List<Field> read(Iterable<Field> fields) {
    return read(fields, Long.MAX_VALUE);
  }

  /** Reads just their names. */
  public List<byte[]> names(Iterable<Field> fields) {
    List<byte[]> names = new ArrayList<>();
    for (Field field : fields) {
      take(field.name().length);
      names.add(field.name());
    }
    return names;
  }

  public List<Field> read(Iterable<Field> fields, long most) {
    List<Field> read = new ArrayList<>();
    if (most > 0) {
      for (Field field : fields) {
        take(field.name().length + field.value().bytes().length);
        read.add(field);
        if (read.size() == most) {
          break;
        }
      }
    }
    return read;
  }

  /** Reads a decimal number of up to 40 characters. */
  public static BigDecimal decimal(byte[] text, String error) {
    if (text.length <= DIGITS + 2) {
      try {
        BigDecimal number = new BigDecimal(new String(text, StandardCharsets.ISO_8859_1));
        if (Math.abs((long) number.scale()) <= DIGITS) {
          return number;
        }
      } catch (NumberFormatException e) {
        throw new RedisError(error);
      }
    }
    throw new RedisError(error);
  }

  /** Adds to a decimal number, and rounds to 17 decimals. */
  public static BigDecimal sum(BigDecimal before, BigDecimal number) {
    BigDecimal sum = before.add(number).round(new MathContext(DIGITS));
    return sum.scale() > DECIMALS ? sum.setScale(DECIMALS, RoundingMode.HALF_EVEN) : sum;
  }

  /** Whether an option names a time. */
  public static boolean isTime(String option) {
    return List.of("EX", "PX", "EXAT", "PXAT").contains(option);
  }

  /**
   * Reads the time at which a value will end.
   *
   * @param unit {@code EX} or {@code PX} from now on, {@code EXAT} or {@code PXAT} since 1970
   * @return ms since 1970
   */
  public long expiry(String unit, int at) {
    if (integer(at) <= 0) {
      throw invalidExpiry();
    }
    return time(unit, at);
  }

  /** Reads a time that may have passed; at least 1 ms since 1970. */
  public long time(String unit, int at) {
    try {
      long millis = Math.multiplyExact(integer(at), unit.startsWith("EX") ? 1000 : 1);
      return Math.max(1, Math.addExact(millis, unit.endsWith("AT") ? 0 : now()));
    } catch (ArithmeticException e) {
      throw invalidExpiry();
    }
  }

  private RedisError invalidExpiry() {
    return new RedisError("ERR invalid expire time in '" + ownName() + "' command");
  }
}

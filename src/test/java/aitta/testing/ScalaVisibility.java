package aitta.testing;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import scala.reflect.ScalaLongSignature;
import scala.reflect.ScalaSignature;

/**
 * Finds the classes and members that Scala declares as {@code private[scope]}. They are public in
 * bytecode, and only the symbol table (the pickle) that Scala 2 attaches to each top-level class
 * records the restriction. Its format is described in {@code
 * scala.reflect.internal.pickling.PickleFormat}.
 */
public final class ScalaVisibility {
  private static final int CLASS_SYMBOL = 6;
  private static final int VALUE_SYMBOL = 8;
  private static final int FIRST_LOCAL_SYMBOL = 4;
  private static final int LAST_SYMBOL = 10;
  private static final long PRIVATE = 1 << 2;
  private static final long PROTECTED = 1 << 3;
  private static final long METHOD = 1 << 9;
  private static final long MODULE = 1 << 10;

  private record Entry(int tag, byte[] data) {}

  private record Symbol(String name, int owner, long flags, boolean hasScope) {
    boolean isPrivate() {
      return (flags & PRIVATE) != 0 || hasScope && (flags & PROTECTED) == 0;
    }
  }

  private final Set<String> topLevelClassesRead = new HashSet<>();

  /**
   * The visibility of each symbol, keyed by the binary name of its class, followed by {@code #name}
   * for a member.
   */
  private final Map<String, Boolean> isPrivate = new HashMap<>();

  /** Returns whether a class, or a class or object that encloses it, is private to a scope. */
  public boolean isPrivate(String binaryName) {
    return lookUp(binaryName, "");
  }

  /** Returns whether all methods of this name in a class are private to a scope. */
  public boolean isPrivate(String binaryName, String method) {
    return lookUp(binaryName, "#" + method);
  }

  private boolean lookUp(String binaryName, String suffix) {
    String topLevel = binaryName.split("\\$")[0];
    if (topLevelClassesRead.add(topLevel)) {
      read(topLevel);
    }
    // Scala compiles an object Foo to the class Foo$, but Java code calls its members through the
    // class Foo, so look up both names.
    return isPrivate.getOrDefault(
        binaryName + suffix, isPrivate.getOrDefault(binaryName + "$" + suffix, false));
  }

  private void read(String topLevel) {
    List<Entry> entries = entries(pickle(topLevel));
    String prefix = topLevel.substring(0, topLevel.lastIndexOf('.') + 1);
    for (int i = 0; i < entries.size(); i++) {
      if (entries.get(i).tag() == CLASS_SYMBOL) {
        isPrivate.put(prefix + className(entries, i), isInPrivateScope(entries, i));
      } else if (entries.get(i).tag() == VALUE_SYMBOL) {
        Symbol member = symbol(entries, i);
        if ((member.flags() & METHOD) != 0 && entries.get(member.owner()).tag() == CLASS_SYMBOL) {
          String key = prefix + className(entries, member.owner()) + "#" + member.name();
          isPrivate.merge(key, member.isPrivate(), Boolean::logicalAnd);
        }
      }
    }
  }

  private static String className(List<Entry> entries, int index) {
    Symbol symbol = symbol(entries, index);
    String name = symbol.name() + ((symbol.flags() & MODULE) != 0 ? "$" : "");
    if (!isLocalSymbol(entries.get(symbol.owner()))) {
      return name;
    }
    String owner = className(entries, symbol.owner());
    return owner + (owner.endsWith("$") ? "" : "$") + name;
  }

  private static boolean isInPrivateScope(List<Entry> entries, int index) {
    Symbol symbol = symbol(entries, index);
    return symbol.isPrivate()
        || isLocalSymbol(entries.get(symbol.owner())) && isInPrivateScope(entries, symbol.owner());
  }

  private static boolean isLocalSymbol(Entry entry) {
    return entry.tag() >= FIRST_LOCAL_SYMBOL && entry.tag() <= VALUE_SYMBOL;
  }

  /**
   * Decodes a symbol entry. Its fields are variable-length numbers in this order: name, owner,
   * flags, the optional {@code private[scope]} qualifier, and type. All but the flags are indexes
   * of other entries.
   */
  private static Symbol symbol(List<Entry> entries, int index) {
    ByteBuffer in = ByteBuffer.wrap(entries.get(index).data());
    String name = new String(entries.get((int) number(in)).data(), StandardCharsets.UTF_8);
    int owner = (int) number(in);
    long flags = number(in);
    return new Symbol(name, owner, flags, entries.get((int) number(in)).tag() <= LAST_SYMBOL);
  }

  private static List<Entry> entries(ByteBuffer in) {
    List<Entry> entries = new ArrayList<>();
    if (in.hasRemaining()) {
      number(in); // Skip the major version of the format.
      number(in); // Skip the minor version of the format.
      for (long count = number(in); count > 0; count--) {
        int tag = in.get();
        byte[] data = new byte[(int) number(in)];
        in.get(data);
        entries.add(new Entry(tag, data));
      }
    }
    return entries;
  }

  /**
   * Reads a variable-length big-endian number. Each byte holds seven bits of the value, and its
   * high bit is set if another byte follows.
   */
  private static long number(ByteBuffer in) {
    long value = 0;
    byte next;
    do {
      next = in.get();
      value = value << 7 | next & 0x7f;
    } while (next < 0);
    return value;
  }

  /**
   * Decodes the Scala signature annotation of a class into bytes. Each character of the annotation
   * encodes seven bits, and is stored as their value plus one, modulo 128.
   */
  private static ByteBuffer pickle(String className) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int pending = 0;
    int pendingBits = 0;
    for (char character : signature(className).toCharArray()) {
      pending |= (character - 1 & 0x7f) << pendingBits;
      pendingBits += 7;
      if (pendingBits >= 8) {
        bytes.write(pending);
        pending >>>= 8;
        pendingBits -= 8;
      }
    }
    return ByteBuffer.wrap(bytes.toByteArray());
  }

  /**
   * Returns the Scala signature annotation of a class, or an empty string for a class that was
   * written in Java.
   */
  private static String signature(String className) {
    Class<?> type;
    try {
      type = Class.forName(className, false, ScalaVisibility.class.getClassLoader());
    } catch (ClassNotFoundException e) {
      throw new IllegalArgumentException(className + " is not on the class path", e);
    }
    ScalaSignature signature = type.getAnnotation(ScalaSignature.class);
    ScalaLongSignature parts = type.getAnnotation(ScalaLongSignature.class);
    return signature != null
        ? signature.bytes()
        : parts != null ? String.join("", parts.bytes()) : "";
  }
}

package aitta.server.frontend.redis.script;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.luaj.vm2.LuaError;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;
import org.luaj.vm2.Varargs;

/**
 * The Lua library {@code struct}, which packs values into binary strings like C structs, without
 * alignment padding.
 */
final class StructFunctions {
  static final ReadOnlyTable ALL =
      new ReadOnlyTable()
          .add("pack", StructFunctions::pack)
          .add("unpack", StructFunctions::unpack)
          .add("size", StructFunctions::size)
          .seal();

  private static final int MAX_SIZE = 1 << 20;

  private StructFunctions() {}

  /**
   * One field of a {@code struct} format string.
   *
   * @param size the field's size in bytes; 0 if it depends on the value
   */
  private record Item(char kind, int size, boolean isLittle) {}

  private static List<Item> items(Varargs all) {
    String format = BaseFunctions.text(all, 1).tojstring();

    List<Item> items = new ArrayList<>();
    boolean isLittle = true;
    for (int i = 0; i < format.length(); ) {
      ScriptExecution.current().step();
      char kind = format.charAt(i++);
      int from = i;
      while (i < format.length() && Character.isDigit(format.charAt(i)) && i - from < 7) {
        i++;
      }
      int given = i == from ? -1 : Math.min(MAX_SIZE, Integer.parseInt(format.substring(from, i)));
      int size =
          switch (kind) {
            case '<', '>', '=', '!', ' ' -> -1;
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'f' -> 4;
            case 'i', 'I' -> given < 0 ? 4 : given;
            case 'l', 'L', 'T', 'd', 'n' -> 8;
            case 's' -> 0;
            case 'c' -> given < 0 ? 1 : given;
            default -> throw new LuaError("invalid format option '" + kind + "'");
          };
      if ("iI".indexOf(kind) >= 0 && (size < 1 || size > 32)) {
        throw new LuaError("integral size " + size + " is larger than limit of 32");
      }
      isLittle = kind == '>' ? false : kind == '<' || kind == '=' || isLittle;
      if (size >= 0) {
        items.add(new Item(kind, size, isLittle));
      }
    }
    return items;
  }

  private static Varargs size(Varargs all) {
    int size = 0;
    for (Item item : items(all)) {
      if (item.size() == 0) {
        throw new LuaError("variable-size format in 'size'");
      }
      size += item.size();
    }
    return LuaValue.valueOf(size);
  }

  private static Varargs pack(Varargs all) {
    LuaStringBuilder out = new LuaStringBuilder();
    int argument = 1;
    for (Item item : items(all)) {
      ScriptExecution.current().step();
      switch (item.kind()) {
        case 'x' -> out.add(0);
        case 's' -> out.add(BaseFunctions.text(all, ++argument)).add(0);
        case 'c' -> {
          LuaString text = BaseFunctions.text(all, ++argument);
          if (text.m_length < item.size()) {
            throw new LuaError("string too short");
          }
          out.add(item.size() == 0 ? text : text.substring(0, item.size()));
        }
        case 'f' -> {
          float number = (float) BaseFunctions.number(all, ++argument);
          out.add(Float.floatToIntBits(number), 4, item.isLittle());
        }
        case 'd', 'n' -> {
          double number = BaseFunctions.number(all, ++argument);
          out.add(Double.doubleToLongBits(number), 8, item.isLittle());
        }
        default ->
            out.add((long) BaseFunctions.number(all, ++argument), item.size(), item.isLittle());
      }
    }
    return out.done();
  }

  private static Varargs unpack(Varargs all) {
    byte[] data = LuaReplies.bytes(BaseFunctions.text(all, 2));
    int at = BaseFunctions.integer(all, 3, 1) - 1;
    List<LuaValue> values = new ArrayList<>();
    for (Item item : items(all)) {
      ScriptExecution.current().step();
      int size = item.size();
      if (item.kind() == 's') {
        while (at + size < data.length && at >= 0 && data[at + size] != 0) {
          size++;
        }
        size++;
      } else if (size == 0) { // format c0: the previous value gives the length
        LuaValue known = values.isEmpty() ? LuaValue.NIL : values.remove(values.size() - 1);
        size = known.isnumber() ? known.toint() : -1;
      }
      if (at < 0 || size < 0 || size > data.length - at) {
        throw new BadArgumentException(2, "data string too short");
      }
      if (item.kind() != 'x') {
        values.add(read(item, data, at, size));
      }
      at += size;
    }
    values.add(LuaValue.valueOf(at + 1));
    return LuaValue.varargsOf(values.toArray(LuaValue[]::new));
  }

  private static LuaValue read(Item item, byte[] data, int at, int size) {
    if (item.kind() == 'c' || item.kind() == 's') {
      int end = at + size - (item.kind() == 's' ? 1 : 0);
      return LuaString.valueUsing(Arrays.copyOfRange(data, at, end));
    }
    long number = number(data, at, size, item.isLittle());
    return switch (item.kind()) {
      case 'f' -> LuaValue.valueOf(Float.intBitsToFloat((int) number));
      case 'd', 'n' -> LuaValue.valueOf(Double.longBitsToDouble(number));
      case 'b', 'h', 'i', 'l' -> {
        int unused = 64 - 8 * Math.min(8, size);
        yield LuaValue.valueOf((double) (number << unused >> unused));
      }
      default -> LuaValue.valueOf(unsigned(number));
    };
  }

  static double unsigned(long number) {
    return number >= 0 ? number : (number >>> 1 | number & 1) * 2.0;
  }

  static long number(byte[] data, int at, int size, boolean isLittle) {
    long number = 0;
    for (int i = 0; i < size; i++) {
      number = number << 8 | data[isLittle ? at + size - 1 - i : at + i] & 0xff;
    }
    return number;
  }
}

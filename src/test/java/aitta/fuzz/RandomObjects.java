package aitta.fuzz;

import aitta.api.text.KeyText;
import aitta.core.strong.StreamId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;

/** Generates objects whose names, sizes and numbers are at the edges of the encodings. */
record RandomObjects(Random random) {
  /** Texts that an encoding might mistake for a number, for a path or for its own syntax. */
  private static final List<String> TEXTS =
      List.of(
          ("|.|..|/|a/|/a|%|%2F|+| |a=b&c|:|\0|\r\n|\"|{a}|\u00ff|\u00c3\u00a4|\u00ed\u00a0\u0080"
                  + "|0|-0|007|+1|1.50|1e3|inf|127|128|-4096|4096|32768|8388608|2147483648"
                  + "|9223372036854775807|-9223372036854775808|9223372036854775808")
              .split("\\|"));

  private static final int MAX_VALUE = 1 << 20;
  private static final List<Integer> SIZES =
      List.of(1, 63, 100, 127, 160, 255, 1023, 4095, 16_378, 16_383, 65_535);
  private static final List<String> SCORES =
      List.of(
          "0 -0 inf -inf 0.1 -1.5 4.9e-324 1e-38 1e-39 1e17 1e21 1e39 1e60 1.7976931348623157e308"
              .split(" "));
  private static final List<Long> NUMBERS =
      List.of(0L, 1L, 4096L, 1L << 32, 1_700_000_000_000L, Long.MAX_VALUE, Long.MIN_VALUE, -1L);

  /** Expiry times in 2100, at the end of the year 9999, and far beyond any calendar. */
  private static final List<Long> DISTANT_MILLIS =
      List.of(4_102_444_800_000L, 253_402_300_800_000L, 2_000_000_000_000_000L, Long.MAX_VALUE);

  /**
   * An object of a strong bucket.
   *
   * @param commands the Redis commands that create the object
   * @param fields the names and values that were written; a plain value has the empty name
   */
  record Written(String kind, List<List<String>> commands, Map<String, String> fields) {}

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Returns bytes as text, with one character per byte. */
  String text() {
    if (random.nextInt(3) > 0) {
      return oneOf(TEXTS);
    }
    return text(oneOf(SIZES) + random.nextInt(3));
  }

  private String textOrLargest(int maxBytes) {
    return random.nextInt(60) == 0 ? text(maxBytes) : text();
  }

  private String text(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return random.nextBoolean()
        ? FuzzTest.text(bytes)
        : oneOf(List.of("7", "a")).repeat(bytes.length);
  }

  String name(int maxBytes) {
    String text = text();
    return text.substring(0, Math.min(maxBytes, text.length()));
  }

  String key() {
    String key = name(1024);
    return key.isEmpty() ? key() : key;
  }

  Written object(String key) {
    String kind = oneOf(List.of("value", "map", "set", "ranking", "list", "stream"));
    Written object = new Written(kind, new ArrayList<>(), new LinkedHashMap<>());
    if (kind.equals("stream")) {
      fillStream(key, object);
    } else {
      for (int left = 1 + random.nextInt(5); left > 0; left--) {
        addField(key, object);
      }
    }
    if (random.nextInt(3) == 0) {
      long soon = System.currentTimeMillis() + 86_400_000;
      long expiry = random.nextBoolean() ? soon : oneOf(DISTANT_MILLIS);
      object.commands().add(List.of("PEXPIREAT", key, "" + expiry));
    }
    return object;
  }

  private void addField(String key, Written object) {
    String name =
        object.kind().equals("list") ? "" + object.fields().size() : textOrLargest(MAX_VALUE);
    String value = textOrLargest(MAX_VALUE);
    boolean isCounter = object.fields().isEmpty() && random.nextInt(4) == 0;
    value = isCounter ? "" + oneOf(NUMBERS) : value;
    switch (object.kind()) {
      case "value" -> {
        name = "";
        object.commands().add(List.of(isCounter ? "INCRBY" : "SET", key, value));
      }
      case "map" ->
          object.commands().add(List.of(isCounter ? "HINCRBY" : "HSET", key, name, value));
      case "list" -> object.commands().add(List.of("RPUSH", key, value));
      case "set" -> {
        value = "";
        object.commands().add(List.of("SADD", key, name));
      }
      default -> {
        double any = Math.scalb(random.nextGaussian(), random.nextInt(-200, 200));
        value = random.nextBoolean() ? oneOf(SCORES) : "" + any;
        object.commands().add(List.of("ZADD", key, value, name));
      }
    }
    object.fields().put(name, value);
  }

  private void fillStream(String key, Written object) {
    List<List<String>> commands = object.commands();
    TreeSet<StreamId> ids = new TreeSet<>();
    for (int left = 1 + random.nextInt(5); left > 0 || ids.isEmpty(); left--) {
      ids.add(new StreamId(oneOf(NUMBERS), oneOf(NUMBERS)));
      ids.remove(StreamId.ZERO);
    }
    for (StreamId id : ids) {
      List<String> command = new ArrayList<>(List.of("XADD", key, id.toString()));
      List<String> pairs = new ArrayList<>();
      for (int left = 1 + random.nextInt(2); left > 0; left--) {
        String name = name(20_000);
        String value = left == 1 ? textOrLargest(MAX_VALUE - 120_000) : text();
        command.addAll(List.of(name, value));
        pairs.add(encoded(name) + "=" + encoded(value));
      }
      commands.add(command);
      object.fields().put(id.toString(), String.join("&", pairs));
    }
    for (String group : new TreeSet<>(List.of(name(500), name(500)))) {
      String read = "" + oneOf(List.of(-1L, 0L, 3L, Long.MAX_VALUE));
      commands.add(List.of("XGROUP", "CREATE", key, group, "0", "ENTRIESREAD", read));
      if (random.nextBoolean()) {
        commands.add(List.of("XREADGROUP", "GROUP", group, name(500), "STREAMS", key, ">"));
        commands.add(List.of("XGROUP", "CREATECONSUMER", key, group, name(500)));
        String time = "" + oneOf(NUMBERS);
        String count = "" + oneOf(NUMBERS);
        String id = ids.first().toString();
        commands.add(
            List.of("XCLAIM", key, group, name(500), "0", id, "TIME", time, "RETRYCOUNT", count));
      }
    }
    for (StreamId id : ids) {
      if (random.nextInt(3) == 0) {
        commands.add(List.of("XDEL", key, id.toString()));
        object.fields().remove(id.toString());
      }
    }
    if (random.nextInt(4) == 0) {
      String added = "" + oneOf(List.of(5L, Long.MAX_VALUE));
      commands.add(List.of("XSETID", key, StreamId.MAX.toString(), "ENTRIESADDED", added));
    }
  }

  static String encoded(String text) {
    return KeyText.encode(FuzzTest.bytes(text));
  }
}

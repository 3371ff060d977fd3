package aitta.server.frontend.redis.differential;

import aitta.server.frontend.redis.Transcript;
import aitta.server.frontend.redis.differential.Step.Mode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.ListIterator;
import java.util.Locale;
import java.util.Random;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Generates commands from {@code grammar.txt}. Most arguments are ordinary, so that the commands
 * build up data. The others are edge cases, and some commands are then made invalid.
 */
final class RandomCommands {
  static final List<String> KEYS = words("s1 s2 l1 l2 h1 h2 t1 t2 z1 z2 x1 x2 p1 p2 lexical");

  private static final int STEPS = 150;
  private static final Pattern TOKEN = Pattern.compile("[\\[\\](){}|]|[^\\[\\](){}| ]+");
  private static final List<List<String>> FAMILIES =
      Stream.of(String.join("\n", Transcript.lines("grammar")).split("\n\n"))
          .map(family -> family.lines().toList())
          .toList();

  private static final String MAX = "18446744073709551615";
  private static final List<String> INTEGERS =
      words(
          "7 8 63 64 127 128 255 256 -128 -129 4096 -4097 32768 2147483647 2147483648 -2147483648"
              + " -2147483649 4294967295 4294967296 9007199254740993 4611686018427387904"
              + " 9223372036854775806 9223372036854775807 -9223372036854775807"
              + " -9223372036854775808");
  private static final List<String> FLOATS =
      words(
          "0 -0 -0.0 0.1 .5 5. +1 1e3 1E-5 1e15 1e17 1e22 1e23 1e40 -1e-40 1e308 -1e308 4.9e-324"
              + " 3.0000000000000004 9007199254740993 123456789012345678 inf -inf +inf Infinity");
  private static final List<String> STRINGS =
      Stream.concat(
              Stream.of(
                  "", " ", "a b", "\r\n", "\0", "a\0", "a\0b", "\377", "\377\377\377", "\200"),
              Stream.of(
                  "\303\244",
                  "*",
                  "[a]",
                  "\\",
                  "007",
                  "-0",
                  "a".repeat(65),
                  "a".repeat(1100),
                  "a".repeat(1100) + "b",
                  "a".repeat(1024)))
          .toList();
  private static final List<String> MALFORMED =
      Stream.concat(
              Stream.of("", " 1", "1 ", "\377"),
              words(
                  "x nan 01 +1 -0 1.0 1e2 0x10 1e400 1e-400 9223372036854775808 - + ( (1 1- -1-1"
                      + " 1-1-1 1-* $ > # #-1 18446744073709551616 NX REV COUNT LIMIT WITHSCORES")
                  .stream())
          .toList();
  private static final List<String> SCRIPTS =
      List.of(
          "return {KEYS[1], ARGV[1], #ARGV[2], {false, true, nil, 1}}",
          "return tostring(tonumber(ARGV[1]) ~= nil)",
          "return ARGV[1]:upper() .. ARGV[2]:reverse():rep(2)",
          "return ARGV[1]:sub(ARGV[2] % 7 - 3, -2)",
          "return {ARGV[1]:find(ARGV[2])}",
          "return {ARGV[1]:gsub(ARGV[2], '<%0>')}",
          "return {ARGV[1] < ARGV[2], ARGV[1] == ARGV[2]}",
          "return string.format('%q %5s', ARGV[1], #ARGV[2])",
          "return string.format('%.3f %g %.17g', ARGV[1], ARGV[1], ARGV[1])",
          "return cjson.encode({ARGV[1], {a = ARGV[2]}})",
          "return cjson.encode(cjson.decode(ARGV[1]))",
          "return cmsgpack.pack(ARGV[1], tonumber(ARGV[2]))",
          "return {cmsgpack.unpack(cmsgpack.pack(ARGV))}",
          "return struct.pack('>I2c0', #ARGV[1], ARGV[1])",
          "return bit.tohex(bit.bxor(#ARGV[1], ARGV[2] % 2^32))",
          "return string.format('%.17g', ARGV[1] + 0)",
          "return tostring(ARGV[1] * ARGV[2])",
          "return tostring(ARGV[1] % 7) .. tostring(-ARGV[2] / 3)",
          "for i = ARGV[1], ARGV[2] do return tostring(i) end",
          "return redis.sha1hex(ARGV[1])",
          "return redis.call('SET', KEYS[1], #ARGV[1] / 8)",
          "redis.call('APPEND', KEYS[1], 'a') return redis.call('INCR', KEYS[1])",
          "return {pcall(redis.call, 'LPUSH', KEYS[1], ARGV[1]) and 1}");

  /** A string, a list and a sorted set, as Redis 7.0 dumps them. */
  private static final List<String> PAYLOADS =
      Stream.of(
              "000568656c6c6f0a006372df766534200a",
              "1203020c0c0000000100836f6e6504ff010e776865617420616e64206f617473020e0e00000002008374"
                  + "776f040701ff0a00634d5ec96af5cb42",
              "111a1a0000000600816302dffd02816102010181620283322e3504ff0a00a68a1ab1a9f2dcc2")
          .map(hex -> new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1))
          .toList();

  private final Random random;
  private int streamTime;

  RandomCommands(long seed) {
    random = new Random(seed);
  }

  private static List<String> words(String text) {
    return List.of(text.split(" "));
  }

  /** Returns a sequence that concentrates on one family of commands. */
  List<Step> sequence() {
    streamTime = 0;
    List<String> focus = any(FAMILIES);
    List<Step> steps = new ArrayList<>(List.of(Step.of("HELLO", any(words("2 3")))));
    while (steps.size() < STEPS) {
      Mode mode = oneIn(5) ? any(List.of(Mode.values())) : Mode.PLAIN;
      List<List<String>> commands = new ArrayList<>();
      do {
        commands.add(command(oneIn(5) ? any(oneIn(2) ? FAMILIES : FAMILIES.subList(0, 1)) : focus));
      } while (mode == Mode.TRANSACTION && !oneIn(3));
      List<String> first = commands.get(0);
      // In a transaction, a blocking command returns at once.
      boolean blocks = name(first).matches("B[LRZ].*") || has(first, "BLOCK");
      // Lua does not keep the order of a map.
      boolean hasMaps = mode == Mode.RESP3_SCRIPT && name(first).equals("XINFO");
      mode = blocks || hasMaps ? Mode.TRANSACTION : mode;
      // Aitta's transactions and scripts are confined to one database.
      if (mode == Mode.PLAIN || commands.stream().noneMatch(command -> has(command, "DB"))) {
        steps.add(new Step(mode, commands));
      }
    }
    return steps;
  }

  private List<String> command(List<String> family) {
    while (true) {
      List<String> tokens = TOKEN.matcher(any(family)).results().map(MatchResult::group).toList();
      List<String> command = choice(tokens.listIterator());
      if (oneIn(6) && command.size() > 1 && !command.subList(0, 2).equals(words("ZADD lexical"))) {
        spoil(command);
      }
      if (isRepeatable(command)) {
        return command;
      }
    }
  }

  /** Expands the alternatives up to the next closing bracket, and returns one of them. */
  private List<String> choice(ListIterator<String> tokens) {
    List<List<String>> alternatives = new ArrayList<>(List.of(new ArrayList<>()));
    while (tokens.hasNext()) {
      List<String> words = alternatives.get(alternatives.size() - 1);
      String token = tokens.next();
      switch (token) {
        case ")", "]", "}" -> {
          return any(alternatives);
        }
        case "|" -> alternatives.add(new ArrayList<>());
        case "(", "[", "{" -> {
          int start = tokens.nextIndex();
          int times = token.equals("(") ? 1 : random.nextInt(token.equals("[") ? 2 : 4);
          for (choice(tokens); times > 0; times--) {
            while (tokens.nextIndex() > start) {
              tokens.previous();
            }
            words.addAll(choice(tokens));
          }
        }
        // Enough elements for the encodings that both servers use for large collections.
        case "many" -> random.ints(oneIn(8) ? 600 : 2, 0, 500).forEach(i -> words.add("" + i));
        default -> words.add(argument(token));
      }
    }
    return any(alternatives);
  }

  private String argument(String pool) {
    return switch (pool) {
      case "key" -> any(KEYS.subList(0, KEYS.indexOf("p1")));
      case "string", "list", "hash", "zset" -> key(pool.charAt(0));
      case "set" -> key('t');
      case "sketch" -> any(words("p1 p2"));
      case "stream" -> key('x');
      case "int" ->
          oneIn(5) ? any(INTEGERS) : "" + (oneIn(4) ? -1 - random.nextInt(5) : random.nextInt(6));
      case "float" -> oneIn(3) ? any(FLOATS) : any(words("1 2 3 -1 2.5 -0.25"));
      case "bound" ->
          (oneIn(3) ? "(" : "") + (oneIn(3) ? any(words("-inf +inf")) : argument("float"));
      case "member" -> oneIn(4) ? any(STRINGS) : any(words("a b c d 1 2"));
      case "value" -> oneIn(2) ? argument("member") : any(words("rye barley 12 -7 2.5"));
      case "name" -> oneIn(3) ? any(words("- +")) : any(words("[ (")) + argument("member");
      case "ttl" -> oneIn(4) ? argument("int") : "" + random.nextInt(10_000_000, 1_000_000_000);
      case "seconds" -> oneIn(4) ? argument("int") : "3300000000" + random.nextInt(3);
      case "millis" -> oneIn(4) ? argument("int") : "33000000000" + any(words("000 499 500"));
      case "timeout" -> any(words("0 1 0.5 1e3"));
      case "offset" -> oneIn(5) ? argument("int") : "" + random.nextInt(70);
      case "field" -> oneIn(3) ? "#" + random.nextInt(3) : argument("offset");
      case "width" -> any(words("u1 i1 u4 i5 u8 i8 i32 u32 u63 i63 i64"));
      case "glob" ->
          any(words("* ? ?1 a* *a [a-c] [^a]* [c-a] [ [] [^] [a- \\* \\ a\\ [\\]] **1 [a-]"));
      case "type" -> any(words("string LIST hash set zset stream"));
      case "lookup" -> any(words("# nosort s* h*->a h*->b h*-> l* *"));
      case "next" -> streamTime++ / 8 + "-*";
      case "id" ->
          oneIn(12)
              ? any(List.of(MAX, MAX + "-" + MAX, "1-" + MAX, "9223372036854775808-0", "0-0"))
              : random.nextInt(streamTime / 8 + 2) + any(List.of("", "-0", "-1", "-2"));
      case "edge" -> oneIn(2) ? any(words("- +")) : (oneIn(3) ? "(" : "") + argument("id");
      case "group" -> oneIn(6) ? any(List.of("other", "")) : "workers";
      case "consumer" -> any(List.of("anna", "ben", ""));
      case "idle" -> any(words("0 0 -1 10000000"));
      case "payload" -> any(PAYLOADS);
      case "script" -> any(SCRIPTS);
      case "pattern" -> any(words("%d+ ^a [^a]* (.)%1 %b[] .- %f[%w]%w+ () [ % a?$"));
      case "json" ->
          any(words("[] {} [1,[2.5,null]] {\"a\":\"\\u00e4\\n\"} \"\\ud83d\\ude00\" [1,] true"));
      default -> pool;
    };
  }

  private String key(char type) {
    return oneIn(20) ? argument("key") : type + (oneIn(3) ? "2" : "1");
  }

  private void spoil(List<String> command) {
    int at = 1 + random.nextInt(command.size() - 1);
    switch (random.nextInt(8)) {
      case 0 -> command.remove(at);
      case 1 -> command.subList(at, command.size()).clear();
      case 2 -> command.add(at + 1, any(MALFORMED));
      case 3 -> command.set(at, argument("int"));
      case 4 ->
          command.replaceAll(word -> word.matches("[A-Z]+") ? word.toLowerCase(Locale.ROOT) : word);
      default -> command.set(at, any(MALFORMED));
    }
  }

  /**
   * Returns false if the result would depend on timing or be undefined, or if Redis would need
   * hundreds of megabytes for it.
   */
  private static boolean isRepeatable(List<String> command) {
    String name = name(command);
    if (command.contains("0x10") && !name.matches("Z.*|EVAL.*")) {
      return false; // A stored string must not raise the known difference in the syntax of numbers.
    }
    if (name.matches("P?SETEX|P?EXPIRE|RESTORE.*") || has(command, "EX") || has(command, "PX")) {
      // A short TTL can pass during the sequence. Two equal TTLs end in an unknown order.
      boolean compares = has(command, "GT") || has(command, "LT");
      return !hasNumber(command, 1, 1e6) && !(compares && hasNumber(command, 1e9, 1e19));
    }
    if (name.contains("LEX") || has(command, "BYLEX")) {
      return command.indexOf("lexical") == (name.equals("ZRANGESTORE") ? 2 : 1);
    }
    if (name.matches("PF.*|RENAME")) {
      // Other commands must not see the bytes of a HyperLogLog, which include a cached count.
      List<String> keys =
          command.subList(1, name.equals("PFADD") ? Math.min(2, command.size()) : command.size());
      long sketches = keys.stream().filter(key -> key.matches("p[12]")).count();
      return sketches == keys.size() || sketches == 0 && name.equals("RENAME");
    }
    return switch (name) {
      case "SETRANGE", "SETBIT", "BITFIELD" -> !hasNumber(command, 1e5, 0x1p32 - 1);
      case "SRANDMEMBER", "HRANDFIELD", "ZRANDMEMBER" -> !hasNumber(command, -1e19, -1e4);
      case "SCAN", "HSCAN", "SSCAN", "ZSCAN" -> command.contains("0") && command.contains("1000");
      // Without STORE, a set that is not sorted has no defined order.
      case "SORT", "SORT_RO" ->
          has(command, "STORE") || !String.join(" ", command).matches("(?is).* BY [^* ]*( .*)?");
      case "XADD" -> !command.contains("*");
      case "XCLAIM", "XAUTOCLAIM", "XPENDING" ->
          command.size() < 5
              || !hasNumber(command.subList(4, 5), 1, 1e6)
                  && !hasNumber(command.subList(4, 5), 1e9, 1e10);
      default -> true;
    };
  }

  private static boolean hasNumber(List<String> words, double least, double most) {
    return words.stream()
        .filter(word -> word.matches("-?\\d+"))
        .mapToDouble(Double::parseDouble)
        .anyMatch(number -> number >= least && number <= most);
  }

  static String name(List<String> command) {
    return command.get(0).toUpperCase(Locale.ROOT);
  }

  static boolean has(List<String> command, String option) {
    return command.stream().anyMatch(option::equalsIgnoreCase);
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

package aitta.server.frontend.redis.differential;

import static aitta.server.frontend.redis.differential.RandomCommands.has;

import aitta.server.frontend.redis.RespValue;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The cases in which Aitta is allowed to differ from Redis 7.0. */
enum KnownDifference {
  /** The two servers remove different random members. */
  RANDOM_POP(c -> c.is("SPOP") && c.haveSameReply()),

  /** Aitta trims exactly, while Redis removes only whole nodes. */
  APPROXIMATE_TRIM(c -> c.is("XADD|XTRIM") && c.command().contains("~") && c.bothSucceed()),

  /** Both servers refuse invalid arguments, but word or order their checks differently. */
  WHICH_ERROR(
      c -> c.bothFail() && !c.haveSameReply() && (c.weSay("-ERR .*") || c.theySay("-ERR .*"))),

  /** Redis returns early for a missing key, and does not look at the other arguments. */
  UNCHECKED_ARGUMENTS(c ->
      c.weSay("-ERR (syntax error|value is not an int|invalid expire|bit).*")
          && c.theySay("nil|0|-1|\\[]|\\[\"0\", \\[]]")),

  /** Redis accepts some options more than once. */
  REPEATED_OPTION(c -> c.weSay("-ERR syntax error") && c.repeatsOption()),

  /** In some places, Redis accepts whatever the C library parses as a number. */
  NUMBER_SYNTAX(c ->
      c.weSay("-ERR.*(float|Invalid stream ID|XCLAIM option|invalid token).*")
              && c.hasWord(" 1|\\+1|0x10|1e400||\\(|-0")
          || c.weSay(".*can't be converted into double")),

  /** Aitta rounds a number that is too close to zero, while Redis refuses it. */
  UNDERFLOW(c -> c.theySay("-ERR.*(float|double).*") && (c.hasWord("1e-400") || c.is("SORT.*"))),

  /** Aitta adds exactly in decimal, and Redis in binary with 64 bits of precision. */
  DECIMAL_SUM(c -> c.is("H?INCRBYFLOAT") && c.bothSucceed() && c.differInRounding()),

  /** Redis refuses a count for which it could not allocate a reply. */
  HUGE_COUNT(c ->
      c.is("[HZ]RAND.*|XAUTOCLAIM")
          && c.theySay("-ERR (value is out of range|Insufficient memory.*)")
          && c.hasWord("\\d{10,}")),

  /** Redis leaves open the order of elements with equal text weights. */
  SORT_ORDER(c ->
      c.is("SORT.*") && c.bothSucceed() && has(c.command(), "BY") && has(c.command(), "ALPHA")),

  /** Unless it stores the result, Redis sorts text only up to its first zero byte. */
  SORT_ZERO_BYTE(c ->
      c.is("SORT.*")
          && c.bothSucceed()
          && has(c.command(), "ALPHA")
          && !has(c.command(), "STORE")
          && (c.theySay(".*\0.*") || c.hasWord("(?i)GET|LIMIT"))),

  /** Redis 7.0 lets the last id fall below a deleted id. Valkey refuses that, and so does Aitta. */
  LAST_ID_BELOW_DELETED(c -> c.weSay("-ERR .* smaller than current max_deleted_entry_id")),

  /** A calculation overflows in Redis 7.0, and Aitta refuses the number or calculates exactly. */
  OVERFLOW(c ->
      c.hasWord("-?92233720368547758\\d\\d")
          && (c.is("RESTORE.*|LPOS") && c.ours().isError()
              || c.is("BITFIELD")
                  && has(c.command(), "SET")
                  && has(c.command(), "SAT")
                  && c.hasWord("-\\d{19}"))),

  /** Aitta's keys have 1 to 1,024 bytes. */
  KEY_LENGTH(c -> c.weSay("-ERR a key has 1 to 1024 bytes.*")),

  /**
   * Aitta notices an invalid subcommand, or option of ZRANK, when it runs the transaction, not when
   * it queues it.
   */
  QUEUED_SUBCOMMAND(c ->
      c.weSay("\\+QUEUED") && c.theySay("-ERR (unknown subcommand|wrong number .*(\\||rank)).*")),

  /** Redis 7.0 turns a Lua number beyond the 64-bit range into the lowest integer. */
  LUA_INTEGER(c ->
      c.mode().isScript()
          && c.weSay(".*9223372036854775807.*")
          && c.theySay(".*-9223372036854775808.*")),

  /** LuaJ has no negative zero, and no sign for NaN. */
  LUA_SIGN(c -> c.is("EVAL.*") && c.theySay(".*(-0(?![.\\d]*[1-9])|-nan).*") && c.bothSucceed()),

  /** Aitta replaces invalid UTF-8 in the text of an error. */
  ERROR_ENCODING(c -> c.bothFail() && c.theySay(".*[\200-\377].*")),

  /** Lua 5.1 ends a pattern at its first zero byte. */
  PATTERN_ZERO_BYTE(c -> c.is("EVAL.*") && c.hasWord(".*:(find|gsub).*") && c.hasWord(".*\0.*")),

  /** For WATCH, Aitta also counts XSETID and the changes of a consumer group as writes. */
  WATCHED_STREAM(c -> c.is("EXEC") && c.weSay("no array|nil") && c.theirs().items() != null),

  /** Redis hashes nil as an empty string, while Aitta raises an error. */
  HASH_OF_NIL(c -> c.weSay(".*'sha1hex' \\(string expected.*")),

  /** Aitta ignores the first line of a script if it begins with {@code #}. */
  SHEBANG(c -> c.is("EVAL.*") && c.command().size() > 1 && c.command().get(1).startsWith("#")),

  /** Aitta does not track accesses, and ignores the values of these options. */
  ACCESS_STATISTICS(c ->
      c.is("RESTORE.*")
          && c.theirs().isError()
          && c.hasWord("(?i)IDLETIME|FREQ")
          && !c.theySay("-BUSYKEY.*"));

  /** A command after which the replies or the stored data differ. */
  record Case(Step.Mode mode, List<String> command, RespValue ours, RespValue theirs) {
    boolean is(String names) {
      return matches(names, RandomCommands.name(command));
    }

    boolean hasWord(String pattern) {
      return command.stream().anyMatch(word -> matches(pattern, word));
    }

    boolean weSay(String pattern) {
      return matches(pattern, ours.toString());
    }

    boolean theySay(String pattern) {
      return matches(pattern, theirs.toString());
    }

    boolean repeatsOption() {
      List<String> options = command.stream().filter(word -> word.matches("[A-Z]{2,}")).toList();
      return options.stream().distinct().count() < options.size();
    }

    /** Allows for the rounding of both terms, because the sum may be much smaller than they are. */
    boolean differInRounding() {
      double sum = Double.parseDouble(theirs.text());
      double added = Double.parseDouble(command.get(command.size() - 1));
      double error = 1e-15 * Math.max(1, Math.max(Math.abs(sum), Math.abs(added)));
      return !haveSameReply() && !(Math.abs(Double.parseDouble(ours.text()) - sum) > error);
    }

    boolean bothFail() {
      return ours.isError() && theirs.isError();
    }

    boolean bothSucceed() {
      return !ours.isError() && !theirs.isError();
    }

    boolean haveSameReply() {
      return Replies.areEquivalent(command, ours, theirs);
    }
  }

  private static final Map<String, Pattern> PATTERNS = new ConcurrentHashMap<>();

  private static boolean matches(String pattern, String text) {
    return PATTERNS
        .computeIfAbsent(pattern, regex -> Pattern.compile(regex, Pattern.DOTALL))
        .matcher(text)
        .matches();
  }

  private final Predicate<Case> covers;

  KnownDifference(Predicate<Case> covers) {
    this.covers = covers;
  }

  /** Returns the difference that explains a case, or null if there is none. */
  static KnownDifference of(Case found) {
    if (found.weSay(".*(internal error|java\\.).*")) {
      return null;
    }
    return Stream.of(values()).filter(known -> known.covers.test(found)).findFirst().orElse(null);
  }
}

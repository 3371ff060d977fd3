package aitta.server.frontend.redis.differential;

import static aitta.server.frontend.redis.differential.RandomCommands.name;

import aitta.core.model.Key;
import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.RespValue;
import aitta.server.frontend.redis.Transcript;
import aitta.server.frontend.redis.differential.KnownDifference.Case;
import aitta.server.frontend.redis.differential.Step.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs one sequence on Aitta and on Redis, and compares the replies and the data after each step.
 */
final class Comparison {
  /**
   * A difference that is not known.
   *
   * @param step the index of the step that showed it
   * @param command the name of the command that showed it
   * @param transcript the commands up to the difference with the replies of Redis, and then Aitta's
   *     reply
   */
  record Finding(int step, String command, String transcript) {}

  private final RespClient aitta;
  private final RespClient redis;
  private final Map<KnownDifference, Integer> known;
  private final StringBuilder transcript = new StringBuilder();

  /** Whether Aitta has shed a command on an overloaded machine, which voids the sequence. */
  private boolean wasRefused;

  /**
   * Prepares a comparison on two new connections.
   *
   * @param known counts how often each known difference occurs
   */
  Comparison(RespClient aitta, RespClient redis, Map<KnownDifference, Integer> known) {
    this.aitta = aitta;
    this.redis = redis;
    this.known = known;
  }

  /** Returns the first unknown difference, or null if there is none. */
  Finding run(List<Step> steps) {
    askBoth(Mode.PLAIN, List.of(List.of("FLUSHALL")));
    for (int i = 0; i < steps.size(); i++) {
      String command = run(steps.get(i));
      if (wasRefused) {
        return null;
      }
      if (command != null) {
        return new Finding(i, command, transcript.toString());
      }
    }
    return null;
  }

  /** Returns the name of the command that differs, or null if none does. */
  private String run(Step step) {
    List<Case> cases = execute(step);
    if (name(step.commands().get(0)).equals("HELLO")) {
      return null;
    }
    if (step.mode() == Mode.PLAIN && cases.get(0).is("DUMP") && cases.get(0).haveSameReply()) {
      cases = swapPayloads(cases.get(0));
    }
    // Once a known difference may have changed the data, the rest of the step cannot be compared.
    boolean mayHaveDiverged = false;
    for (Case one : cases) {
      KnownDifference reason = KnownDifference.of(one);
      if (reason != null) {
        known.merge(reason, 1, Integer::sum);
        mayHaveDiverged |= !one.bothFail() || one.is("EVAL");
      } else if (!mayHaveDiverged && !one.haveSameReply()) {
        return report(one, name(one.command()));
      }
    }
    Case read = step.mayWrite() ? differentData(step) : null;
    if (read != null && !mayHaveDiverged) {
      record(read.command(), read.theirs());
      return report(read, "the data after " + name(cases.get(cases.size() - 1).command()));
    }
    for (Case one : cases) {
      // Redis would continue with a stream whose entries are out of order.
      if (KnownDifference.of(one) == KnownDifference.LAST_ID_BELOW_DELETED) {
        askBoth(Mode.PLAIN, List.of(List.of("DEL", one.command().get(1))));
      }
    }
    if (read != null) {
      copyFromRedis();
    }
    if (mayHaveDiverged) {
      askBoth(Mode.PLAIN, List.of(List.of("UNWATCH")));
    }
    return null;
  }

  private String report(Case different, String name) {
    transcript.append("# Aitta: ").append(Transcript.line(different.command(), different.ours()));
    return name;
  }

  /** Sends a step to both servers, and pairs each of its commands with the two replies. */
  private List<Case> execute(Step step) {
    List<Case> cases = new ArrayList<>();
    List<Case> replies = askBoth(step.mode(), step.requests());
    replies.forEach(reply -> record(reply.command(), reply.theirs()));
    Case last = replies.get(replies.size() - 1);
    if (step.mode() != Mode.TRANSACTION) {
      return List.of(new Case(step.mode(), step.commands().get(0), last.ours(), last.theirs()));
    }
    replies.subList(0, replies.size() - 1).stream()
        .filter(one -> !one.bothSucceed())
        .forEach(cases::add);
    if (last.ours().items() == null || last.theirs().items() == null) {
      cases.add(last);
      return cases;
    }
    List<List<String>> queued = new ArrayList<>(step.commands());
    cases.forEach(refused -> queued.remove(refused.command()));
    for (int i = 0; i < queued.size(); i++) {
      cases.add(
          new Case(
              step.mode(),
              queued.get(i),
              last.ours().items().get(i),
              last.theirs().items().get(i)));
    }
    return cases;
  }

  /** Restores each server's payload on the other server. */
  private List<Case> swapPayloads(Case dump) {
    if (dump.ours().type() != '$' || dump.ours().text() == null) {
      return List.of(dump);
    }
    String key = dump.command().get(1);
    List<String> restore = List.of("RESTORE", key, "0", dump.theirs().text(), "REPLACE");
    RespValue theirs = ask(redis, List.of("RESTORE", key, "0", dump.ours().text(), "REPLACE"));
    record(restore, theirs);
    return List.of(new Case(Mode.PLAIN, restore, ask(aitta, restore), theirs));
  }

  /** Reads the keys that a step names. Returns the first read that differs, or null. */
  private Case differentData(Step step) {
    List<List<String>> reads = new ArrayList<>();
    step.commands().stream()
        .flatMap(List::stream)
        .filter(RandomCommands.KEYS::contains)
        .distinct()
        .forEach(key -> reads.addAll(List.of(read(key), List.of("PEXPIRETIME", key))));
    reads.add(List.of("KEYS", "*")); // Unlike DBSIZE, KEYS omits keys that have just expired.
    return askBoth(Mode.PLAIN, reads).stream()
        .filter(one -> !one.haveSameReply())
        .findFirst()
        .orElse(null);
  }

  private List<String> read(String key) {
    return switch (ask(redis, List.of("TYPE", key)).text()) {
      case "list" -> List.of("LRANGE", key, "0", "-1");
      case "hash" -> List.of("HGETALL", key);
      case "set" -> List.of("SMEMBERS", key);
      case "zset" -> List.of("ZRANGE", key, "0", "-1", "WITHSCORES");
      case "stream" -> List.of("XINFO", "STREAM", key, "FULL", "COUNT", "0");
      // With a second key, Redis does not write the count into the value.
      default -> key.startsWith("p") ? List.of("PFCOUNT", key, key) : List.of("GET", key);
    };
  }

  /** Replaces Aitta's data with that of Redis, so that the sequence can continue. */
  private void copyFromRedis() {
    ask(aitta, List.of("FLUSHDB"));
    for (RespValue name : ask(redis, List.of("KEYS", "*")).items()) {
      if (name.text().isEmpty() || name.text().length() > Key.MAX_NAME_BYTES) {
        ask(redis, List.of("DEL", name.text()));
        continue;
      }
      String payload = ask(redis, List.of("DUMP", name.text())).text();
      String expiry = ask(redis, List.of("PEXPIRETIME", name.text())).text();
      ask(
          aitta,
          List.of("RESTORE", name.text(), expiry.equals("-1") ? "0" : expiry, payload, "ABSTTL"));
    }
    transcript.append("# After a known difference, the data was copied from Redis.\n");
  }

  private void record(List<String> command, RespValue reply) {
    transcript.append(Transcript.line(command, reply)).append('\n');
  }

  /** Sends the commands to each server as one pipeline. */
  private List<Case> askBoth(Mode mode, List<List<String>> commands) {
    aitta.sendAll(commands);
    redis.sendAll(commands);
    return commands.stream().map(one -> new Case(mode, one, reply(aitta), reply(redis))).toList();
  }

  private RespValue ask(RespClient server, List<String> command) {
    return reply(server.sendAll(List.of(command)));
  }

  private RespValue reply(RespClient server) {
    RespValue reply = server.readValue();
    wasRefused |= reply.isError() && reply.text().startsWith("TRYAGAIN this node is overloaded");
    return reply;
  }
}

package aitta.cli;

import aitta.core.model.NearestName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;

/** Suggests a command for an unknown word, by its meaning in other tools or by its spelling. */
final class Suggestions {
  /**
   * Each line has a command, and the words that users of redis-cli, etcdctl, kubectl, nodetool or
   * git would try for it.
   */
  private static final String TABLE =
      """
      --help: help
      --version: version
      get: read, cat, show, fetch, mget, hget, exists, ttl
      put: set, write, create, insert, update, apply, hset, setex
      delete: del, rm, unlink, hdel
      add: incr, incrby, decr, decrby, increment
      touch: expire, persist
      batch: txn, multi, mset
      list: ls, keys, scan
      watch: subscribe, monitor, tail, follow, log
      export: dump
      status: info, ping, health, describe, nodes, members, member, endpoint, alarm, describecluster
      status: node list, node ls, cluster list
      top: stats, hotkeys, toppartitions
      slow: slowlog
      locate: getendpoints
      scrub: verify, fsck
      backup: snapshot, save, bgsave
      restore: snapshot restore
      leave: decommission, drain
      remove: removenode, forget, member remove
      token: auth, user, acl, role
      node: start, run, serve, server, join, member add
      cluster: init
      load: bench, benchmark, stress
      bucket create: mb, bucket add, bucket new, bucket make
      bucket list: buckets, bucket ls
      bucket get: bucket show, bucket describe, bucket info
      bucket set: bucket update, bucket edit, bucket alter, bucket config
      bucket delete-keys: truncate, flushdb, bucket truncate, bucket clear, bucket empty, bucket flush
      bucket delete-keys and then reset: drop, bucket delete, bucket del, bucket rm, bucket remove, bucket drop
      """;

  /** Maps the words that a user may try to the command to suggest, both without "aitta". */
  static final Map<String, String> SYNONYMS = parse();

  private Suggestions() {}

  private static Map<String, String> parse() {
    Map<String, String> synonyms = new HashMap<>();
    for (String line : TABLE.lines().toList()) {
      String[] words = line.split("[:,] ", -1);
      for (int i = 1; i < words.length; i++) {
        synonyms.put(words[i], words[0]);
      }
    }
    return Map.copyOf(synonyms);
  }

  /**
   * Returns what to type instead of the first unknown argument of a command.
   *
   * @param args the whole command line
   * @param topLevel the names of all subcommands of {@code aitta}
   */
  static Optional<String> of(
      CommandSpec command, String unknown, List<String> args, List<String> topLevel) {
    String path = (command.qualifiedName() + " ").substring("aitta ".length());
    String word = unknown.toLowerCase(Locale.ROOT);
    int next = args.indexOf(unknown) + 1;
    String phrase = next < args.size() ? word + " " + args.get(next) : word;
    List<String> known = new ArrayList<>(command.subcommands().keySet());
    command.options().forEach(option -> known.addAll(List.of(option.names())));
    // For example, 'aitta cluster status'. After 'aitta get', a further word is only a surplus.
    boolean mayBeMisplaced = command.positionalParameters().isEmpty();
    return synonym(path + phrase)
        .or(() -> synonym(path + word))
        .map(meant -> meant.startsWith(path) ? meant.substring(path.length()) : "aitta " + meant)
        .or(() -> NearestName.nearest(word, known))
        .or(() ->
            (topLevel.contains(word) ? Optional.of(word) : synonym(word))
                .filter(meant -> mayBeMisplaced)
                .map(meant -> "aitta " + meant));
  }

  private static Optional<String> synonym(String words) {
    return Optional.ofNullable(SYNONYMS.get(words));
  }
}

package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.security.Protection;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the keyspace notifications that subscribers receive when keys change. */
class KeyEventsTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  private static final String ARROW = " => ";

  @ParameterizedTest
  @CsvSource({"events, EA", "seldom-events, Emn"})
  void keyspaceNotificationsMatchRedis(String file, String letters) {
    try (RespClient client = REDIS.connect();
        RespClient other = REDIS.connect();
        RespClient listener = REDIS.connect()) {
      client.ask("CONFIG", "SET", "notify-keyspace-events", letters);
      listener.ask("PSUBSCRIBE", "__keyevent@0__:*");
      listener.ask("SUBSCRIBE", "end");
      for (String line : Transcript.lines(file)) {
        String[] words =
            Arrays.stream(line.substring(0, line.indexOf(ARROW)).split(" "))
                .map(word -> word.equals("''") ? "" : word)
                .toArray(String[]::new);
        client.ask(words);
        other.ask("PUBLISH", "end", "");
        String events = eventsUntilTheEnd(listener);
        assertThat(events).as(line).isEqualTo(line.split(ARROW)[1]);
      }
    }
  }

  private static String eventsUntilTheEnd(RespClient listener) {
    List<String> events = new ArrayList<>();
    String message = listener.read();
    while (!message.startsWith("[\"message\"")) {
      events.add(message.replaceFirst(".*__:([a-z_-]+)\", \"(.*)\"]", "$1 $2"));
      message = listener.read();
    }
    return events.isEmpty() ? "nothing" : String.join(", ", events);
  }
}

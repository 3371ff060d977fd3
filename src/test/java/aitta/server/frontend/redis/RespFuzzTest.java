package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.fuzz.FuzzTest;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.RespReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/**
 * Parses an input as RESP, and executes its data commands. The result of parsing must not depend on
 * how the input is divided into packets, and whatever the commands store must survive a dump.
 */
class RespFuzzTest extends FuzzTest {
  @Override
  protected List<String> seeds() {
    List<String> seeds = new ArrayList<>();
    Transcript.ALL.forEach(name -> seeds.addAll(Transcript.commands(name)));
    seeds.add(text(RespClient.command("SET", "k", "\r\n\0")) + "GET \"\\x6b\"\r\n");
    return seeds;
  }

  @Override
  protected List<String> words() {
    List<String> words = new ArrayList<>(List.of("inf", "-inf", "nan", " '' ", "(", "[", "-*"));
    DataCommands.all().forEach(command -> words.add("\n" + command.name() + " "));
    return words;
  }

  @Override
  protected boolean run(byte[] input) {
    List<List<String>> commands = parse(input, input.length);
    assertThat(parse(input, 3)).isEqualTo(commands);
    FuzzedDatabase database = new FuzzedDatabase();
    Set<String> keys = new TreeSet<>();
    for (List<String> words : commands) {
      DataCommand command = DataCommands.find(words.get(0).toUpperCase(Locale.ROOT));
      if (command != null
          && (words.size() == command.arity()
              || command.arity() < 0 && words.size() >= -command.arity())) {
        List<byte[]> arguments = words.stream().map(FuzzTest::bytes).toList();
        try {
          command.keysOf(arguments).forEach(key -> keys.add(text(key)));
        } catch (RedisError e) {
          continue; // The receiving node refuses the command.
        }
        database.run(arguments);
      }
    }
    keys.forEach(database::assertSurvivesDump);
    return !commands.isEmpty();
  }

  private static List<List<String>> parse(byte[] input, int packet) {
    RespReader reader = new RespReader(1 << 20);
    reader.limit(1 << 20, true);
    List<List<String>> commands = new ArrayList<>();
    try {
      for (int at = 0; at < input.length; at += packet) {
        reader.add(ByteBuffer.wrap(input, at, Math.min(packet, input.length - at)));
        for (List<byte[]> command = reader.next(); command != null; command = reader.next()) {
          commands.add(command.stream().map(FuzzTest::text).toList());
        }
      }
    } catch (RespReader.MalformedException | RespReader.TooLongException e) {
      commands.add(List.of(e.getMessage()));
    }
    return commands;
  }
}

package aitta.server.frontend.redis.datatype.dump;

import aitta.fuzz.FuzzTest;
import aitta.server.frontend.redis.FuzzedDatabase;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Adds a valid footer to each input, restores it, and then uses the restored object. */
class DumpFuzzTest extends FuzzTest {
  /** The encodings that only Redis writes: integers, LZF, an intset and listpacks. */
  private static final List<String> FROM_REDIS =
      List.of(
          "00c215cd5b07",
          "00c30e412c0361626361e0ff02e11507016263",
          "0b0e0200000003000000010002002c01",
          "05010161000000000000f03f",
          "111a1a0000000600816302dffd02816102010181620283322e3504ff",
          "1201021f1f00000006008178020501d4480285776865617406f315cd5b0705817802ff");

  private static final List<String> USES =
      List.of(
          "INCRBYFLOAT k 1",
          "PFCOUNT k",
          "PFADD k a",
          "HGETALL k",
          "SPOP k",
          "ZRANGE k 0 -1 WITHSCORES",
          "ZPOPMIN k",
          "LPOP k",
          "XINFO STREAM k FULL",
          "XINFO GROUPS k",
          "XINFO CONSUMERS k g",
          "XPENDING k g - + 9",
          "XADD k * a 1",
          "XREADGROUP GROUP g bert STREAMS k >",
          "XAUTOCLAIM k g bert 0 0",
          "XTRIM k MAXLEN 1");

  @Override
  protected List<String> seeds() {
    List<String> seeds = new ArrayList<>();
    FROM_REDIS.forEach(hex -> seeds.add(text(HexFormat.of().parseHex(hex))));
    for (String commands :
        List.of(
            "PFADD k a b c",
            "HSET k a 1 b x",
            "SADD k a b",
            "ZADD k -inf a 0.5 b",
            "RPUSH k a 1",
            "XADD k 1-1 a 1;XADD k 2-0 b x c 70000;XGROUP CREATE k g 0;"
                + "XREADGROUP GROUP g anna COUNT 1 STREAMS k >")) {
      FuzzedDatabase database = new FuzzedDatabase();
      List.of(commands.split(";")).forEach(command -> database.run(command.split(" ")));
      String payload = database.dump("k");
      seeds.add(payload.substring(0, payload.length() - Dump.FOOTER));
    }
    return seeds;
  }

  @Override
  protected boolean run(byte[] input) {
    ByteBuffer payload = ByteBuffer.allocate(input.length + Dump.FOOTER);
    payload.order(ByteOrder.LITTLE_ENDIAN).put(input).putShort((short) 10);
    payload.putLong(Dump.checksum(payload.array(), payload.position()));
    FuzzedDatabase database = new FuzzedDatabase();
    if (database.run("RESTORE", "k", "0", text(payload.array())).startsWith("-")) {
      return false;
    }
    database.assertSurvivesDump("k");
    USES.forEach(command -> database.run(command.split(" ")));
    database.assertSurvivesDump("k");
    return true;
  }
}

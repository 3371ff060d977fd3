package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Writes Redis {@code GET} and {@code SET} commands for the load generator. */
final class RedisRequestWriter implements RequestWriter {
  private static final byte[] END = ascii("\r\n");

  private final byte[] greeting;
  private final int greetings;
  private final byte[] read;
  private final byte[] write;
  private final byte[] size;

  /**
   * Precomputes the constant parts of the commands.
   *
   * @param database the number of the Redis database to select
   * @param token the access token for {@code AUTH}, or empty to send none
   */
  RedisRequestWriter(String database, String token, int valueBytes) {
    ByteArrayOutputStream first = new ByteArrayOutputStream();
    if (!token.isEmpty()) {
      first.writeBytes(command("AUTH", token));
    }
    first.writeBytes(command("SELECT", database));
    greeting = first.toByteArray();
    greetings = token.isEmpty() ? 1 : 2;
    int nameLength = "key".length() + DIGITS;
    read = ascii("*2\r\n$3\r\nGET\r\n$" + nameLength + "\r\nkey");
    write = ascii("*3\r\n$3\r\nSET\r\n$" + nameLength + "\r\nkey");
    size = ascii("\r\n$" + valueBytes + "\r\n");
  }

  private static byte[] command(String name, String argument) {
    return ascii(
        String.format(
            "*2\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n", name.length(), name, argument.length(), argument));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  @Override
  public int maxRequestBytes(int valueBytes) {
    return greeting.length + write.length + DIGITS + size.length + valueBytes + END.length;
  }

  @Override
  public int writeSetupCommands(ByteBuffer out) {
    out.put(greeting);
    return greetings;
  }

  @Override
  public void write(ByteBuffer out, LoadOperation operation, TestValues values) {
    out.put(operation.read ? read : write);
    RequestWriter.putDigits(out, operation.key);
    if (!operation.read) {
      out.put(size);
      values.put(out, operation.key, operation.number);
    }
    out.put(END);
  }
}

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Collectors;

/**
 * Makes a jar executable. Run {@code java Launcher.java JAR} from the root of the source tree.
 *
 * <p>This program prepends {@code aitta.sh}, with the options from {@code conf/jvm.options}, to the
 * jar. It then creates a symbolic link without the {@code .jar} extension, and builds the class
 * archive.
 */
class Launcher {
  private static final int END = 0x06054b50;
  private static final int END_BYTES = 22;
  private static final int ENTRY = 0x02014b50;
  private static final int ENTRY_BYTES = 46;

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path jar = Path.of(arguments[0]);
    String options =
        Files.readAllLines(Path.of("conf", "jvm.options")).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .collect(Collectors.joining(" "));
    byte[] script =
        Files.readString(Path.of("src", "launcher", "aitta.sh"))
            .replace("@jvm.options@", options)
            .getBytes();
    byte[] packed = Files.readAllBytes(jar);
    move(ByteBuffer.wrap(packed).order(ByteOrder.LITTLE_ENDIAN), script.length);
    Path made = jar.resolveSibling("aitta.new");
    Files.write(made, script);
    Files.write(made, packed, StandardOpenOption.APPEND);
    Files.setPosixFilePermissions(made, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.move(made, jar, StandardCopyOption.REPLACE_EXISTING);
    Path link = Path.of(jar.toString().replaceAll("\\.jar$", ""));
    Files.deleteIfExists(link);
    Files.createSymbolicLink(link, jar.getFileName());
    System.out.println("Building a class archive for faster starts. This takes up to half a minute.");
    ProcessBuilder archive =
        new ProcessBuilder(link.toString(), "class-archive")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT);
    archive.environment().put("JAVA_HOME", System.getProperty("java.home"));
    if (archive.start().waitFor() != 0) {
      System.err.println("Could not build the class archive. Aitta works, but starts more slowly.");
    }
  }

  /** Adds {@code bytes} to every offset in the ZIP file's central directory. */
  private static void move(ByteBuffer zip, int bytes) {
    int end = zip.limit() - END_BYTES;
    while (zip.getInt(end) != END) {
      end--;
    }
    int entry = zip.getInt(end + 16);
    zip.putInt(end + 16, entry + bytes);
    while (zip.getInt(entry) == ENTRY) {
      zip.putInt(entry + 42, zip.getInt(entry + 42) + bytes);
      entry +=
          ENTRY_BYTES + zip.getShort(entry + 28) + zip.getShort(entry + 30) + zip.getShort(entry + 32);
    }
  }
}

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Collections;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Adds the module descriptor to the shaded client jar. Run {@code java ClientModule.java SHADED
 * RESULT CLASS_PATH} from the root of the source tree. Unlike that of the ModiTect plugin, the
 * result does not depend on the time zone.
 */
class ClientModule {
  private static final String DESCRIPTOR = "module-info.class";

  public static void main(String[] arguments) throws IOException {
    Path shaded = Path.of(arguments[0]);
    byte[] descriptor = compile(shaded, arguments[2]);
    try (ZipFile in = new ZipFile(shaded.toFile());
        ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(Path.of(arguments[1])))) {
      LocalDateTime time = in.getEntry("META-INF/MANIFEST.MF").getTimeLocal();
      for (ZipEntry entry : Collections.list(in.entries())) {
        add(out, entry.getName(), time, in.getInputStream(entry).readAllBytes());
      }
      add(out, DESCRIPTOR, time, descriptor);
    }
  }

  private static byte[] compile(Path shaded, String classPath) throws IOException {
    // Some of the server's libraries are not valid modules.
    String modules =
        Stream.of(classPath.split(File.pathSeparator))
            .filter(jar -> jar.matches(".*/(jackson-(?!module)|slf4j-api|jspecify)[^/]*"))
            .collect(Collectors.joining(File.pathSeparator));
    Path classes = shaded.resolveSibling("classes");
    String[] options = {
      "--release=25",
      "--module-path=" + modules,
      "--patch-module=aitta.client=" + shaded,
      "-d",
      classes.toString(),
      "src/release/aitta.client/module-info.java"
    };
    if (ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, options) != 0) {
      throw new IOException("could not compile the module descriptor; see the errors above");
    }
    return Files.readAllBytes(classes.resolve(DESCRIPTOR));
  }

  private static void add(ZipOutputStream out, String name, LocalDateTime time, byte[] contents)
      throws IOException {
    ZipEntry entry = new ZipEntry(name);
    entry.setTimeLocal(time);
    out.putNextEntry(entry);
    out.write(contents);
  }
}

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.commonmark.Extension;
import org.commonmark.ext.gfm.tables.TablesExtension;
import org.commonmark.ext.heading.anchor.HeadingAnchorExtension;
import org.commonmark.node.AbstractVisitor;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.html.HtmlRenderer;

/**
 * Turns the pages of {@code src/site/markdown} into HTML, in the order of {@code site.xml}: {@code
 * java Book.java FOLDER [CONSOLE]}, from the root of the source tree. CONSOLE is the address of the
 * console, for the menu of pages that a node serves.
 *
 * <p>The pages run no script and load nothing from other hosts. PNG and SVG images are copied. Any
 * other linked file, such as README.md or a Java source, becomes a page of its own. The output is
 * one flat folder, so linked files need distinct names. The same sources give the same bytes.
 */
class Book {
  private static final Path SITE = Path.of("src", "site");
  private static final Path PAGES = SITE.resolve("markdown");
  private static final Pattern MENU_ENTRY =
      Pattern.compile("<(?:menu|item) name=\"([^\"]+)\"(?: href=\"([^\"]+)\")?");
  private static final List<Extension> EXTENSIONS =
      List.of(TablesExtension.create(), HeadingAnchorExtension.create());
  private static final Parser PARSER = Parser.builder().extensions(EXTENSIONS).build();
  private static final HtmlRenderer RENDERER =
      HtmlRenderer.builder().extensions(EXTENSIONS).build();

  private final Path target;
  private final String menu;
  private final Set<Path> linked = new LinkedHashSet<>();
  private final Map<String, Path> sourceByPageName = new HashMap<>();

  private Book(Path target, String console) throws IOException {
    this.target = target;
    this.menu =
        console
            + MENU_ENTRY
                .matcher(Files.readString(SITE.resolve("site.xml")))
                .results()
                .map(Book::menuEntry)
                .collect(Collectors.joining());
  }

  /** Renders an item of {@code site.xml} as a link, and a menu as the title of its group. */
  private static String menuEntry(MatchResult entry) {
    return entry.group(2) == null
        ? "<strong>" + entry.group(1) + "</strong>\n"
        : "<a href=\"" + entry.group(2) + "\">" + entry.group(1) + "</a>\n";
  }

  public static void main(String[] args) throws IOException {
    Locale.setDefault(Locale.ROOT); // In Turkish, the anchor of a heading would get a dotless i.
    String console = args.length < 2 ? "" : "<a href=\"" + args[1] + "\">Console</a>\n";
    new Book(Path.of(args[0]), console).write();
  }

  private void write() throws IOException {
    Files.createDirectories(target);
    linked.addAll(files(PAGES));
    Set<Path> written = new HashSet<>();
    while (!written.containsAll(linked)) {
      for (Path file : List.copyOf(linked)) {
        if (written.add(file)) {
          add(file);
        }
      }
    }
    for (Path file : files(SITE.resolve("resources"))) {
      Files.write(target.resolve(file.getFileName()), Files.readAllBytes(file));
    }
  }

  private void add(Path file) throws IOException {
    Path other = sourceByPageName.put(pageName(file), file);
    if (other != null) {
      throw new IOException(
          "%s and %s would both become %s. Rename one, or remove the links to it."
              .formatted(other, file, pageName(file)));
    }
    String name = file.toString();
    if (name.endsWith(".md")) {
      Node text = PARSER.parse(Files.readString(file));
      text.accept(new Links(file.resolveSibling("")));
      write(pageName(file), RENDERER.render(text));
    } else if (isImage(name)) {
      Files.write(target.resolve(pageName(file)), Files.readAllBytes(file));
    } else {
      String text = Files.readString(file).replace("&", "&amp;").replace("<", "&lt;");
      write(pageName(file), "<h1>" + name + "</h1>\n<pre><code>" + text + "</code></pre>\n");
    }
  }

  private void write(String name, String body) throws IOException {
    String own = "<a href=\"" + name + "\"";
    String page =
        """
        <!doctype html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <title>Aitta: %s</title>
        <link rel="stylesheet" href="book.css">
        </head>
        <body>
        <nav>
        %s</nav>
        <main>
        %s</main>
        </body>
        </html>
        """;
    String title = body.substring(body.indexOf('>') + 1, body.indexOf("</h"));
    String here = menu.replace(own, own + " aria-current=\"page\"");
    // This lets keyboard users scroll code blocks.
    String reachable = body.replace("<pre>", "<pre tabindex=\"0\">");
    Files.writeString(target.resolve(name), page.formatted(title, here, reachable));
  }

  private static List<Path> files(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.sorted().toList();
    }
  }

  private static String pageName(Path file) {
    String name = file.getFileName().toString();
    return isImage(name) ? name : name.replaceFirst("\\.md$", "") + ".html";
  }

  private static boolean isImage(String name) {
    return name.endsWith(".svg") || name.endsWith(".png");
  }

  /** Points relative links and images at the generated files, and adds their sources to the book. */
  private class Links extends AbstractVisitor {
    private final Path folder;

    Links(Path folder) {
      this.folder = folder;
    }

    @Override
    public void visit(Link link) {
      link.setDestination(include(link.getDestination()));
      visitChildren(link);
    }

    @Override
    public void visit(Image image) {
      image.setDestination(include(image.getDestination()));
    }

    private String include(String destination) {
      if (destination.contains(":") || destination.startsWith("#")) {
        return destination;
      }
      String[] parts = destination.split("#", 2);
      Path file = folder.resolve(parts[0]).normalize();
      linked.add(file);
      return pageName(file) + (parts.length > 1 ? "#" + parts[1] : "");
    }
  }
}

import java.io.IOException;
import java.io.InputStream;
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
 * <p>The pages load nothing from other hosts, and only the search page runs scripts. PNG and SVG
 * images are copied. Any other linked file, such as README.md or a Java source, becomes a page of
 * its own. The output is one flat folder, so linked files need distinct names. The same sources
 * give the same bytes.
 */
class Book {
  private static final Path SITE = Path.of("src", "site");
  private static final Path PAGES = SITE.resolve("markdown");
  private static final Pattern MENU_ENTRY =
      Pattern.compile("<(?:menu|item) name=\"([^\"]+)\"(?: href=\"([^\"]+)\")?");
  private static final Pattern SECTION =
      Pattern.compile("(?s)<h\\d id=\"([^\"]*)\">(.*?)</h\\d>(.*?)(?=<h\\d id=|\\z)");
  private static final String FUSE =
      "/META-INF/resources/webjars/fuse.js/%s/dist/fuse.min.js"
          .formatted(System.getProperty("fuse.version"));

  /** Browsers load neither modules nor JSON from {@code file:} URLs, so all three are scripts. */
  private static final String SEARCH_PAGE =
      """
      <h1>Search</h1>
      <input id="query" type="search" aria-label="Search the documentation" autofocus
        autocomplete="off" autocapitalize="off" spellcheck="false" maxlength="100">
      <p id="found" role="status"></p>
      <ol id="results"></ol>
      <script defer src="fuse.min.js"></script>
      <script defer src="sections.js"></script>
      <script defer src="search.js"></script>
      """;

  private static final List<Extension> EXTENSIONS =
      List.of(TablesExtension.create(), HeadingAnchorExtension.create());
  private static final Parser PARSER = Parser.builder().extensions(EXTENSIONS).build();
  private static final HtmlRenderer RENDERER =
      HtmlRenderer.builder().extensions(EXTENSIONS).build();

  private final Path target;
  private final String menu;
  private final Set<Path> linked = new LinkedHashSet<>();
  private final Map<String, Path> sourceByPageName = new HashMap<>();
  private final StringBuilder sections = new StringBuilder();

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
    write("search.html", SEARCH_PAGE);
    Files.writeString(target.resolve("sections.js"), "const SECTIONS = [\n" + sections + "];\n");
    try (InputStream library = Book.class.getResourceAsStream(FUSE)) {
      Files.write(target.resolve("fuse.min.js"), library.readAllBytes());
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
      String body = RENDERER.render(text);
      write(pageName(file), body);
      index(pageName(file), body);
    } else if (isImage(name)) {
      Files.write(target.resolve(pageName(file)), Files.readAllBytes(file));
    } else {
      String text = Files.readString(file).replace("&", "&amp;").replace("<", "&lt;");
      write(pageName(file), "<h1>" + name + "</h1>\n<pre><code>" + text + "</code></pre>\n");
    }
  }

  /** Adds each section of a rendered page to the text that the search page reads. */
  private void index(String name, String body) {
    for (MatchResult section : SECTION.matcher(body).results().toList()) {
      sections.append(
          "{href: \"%s#%s\", page: %s, heading: %s, text: %s},\n"
              .formatted(
                  name,
                  section.group(1),
                  literal(title(body)),
                  literal(section.group(2)),
                  literal(section.group(3))));
    }
  }

  /** Returns the text of rendered HTML as a JavaScript string. */
  private static String literal(String html) {
    String text = html.replaceAll("<[^>]*>", "").replaceAll("\\s+", " ").strip();
    return '"'
        + text.replace("\\", "\\\\")
            .replace("&quot;", "\\\"")
            .replace("&lt;", "<")
            .replace("&gt;", ">")
            .replace("&amp;", "&")
        + '"';
  }

  private static String title(String body) {
    return body.substring(body.indexOf('>') + 1, body.indexOf("</h"));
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
        <header>
        <a class="brand" href="index.html">Aitta</a>
        <a class="search" href="search.html">Search the docs</a>
        <button type="button" popovertarget="menu">Menu</button>
        </header>
        <nav id="menu" popover>
        %s</nav>
        <main>
        %s</main>
        </body>
        </html>
        """;
    String here = menu.replace(own, own + " aria-current=\"page\"");
    // This lets keyboard users scroll code blocks.
    String reachable = body.replace("<pre>", "<pre tabindex=\"0\">");
    Files.writeString(target.resolve(name), page.formatted(title(body), here, reachable));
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

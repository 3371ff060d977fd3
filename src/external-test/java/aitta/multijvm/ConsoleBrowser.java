package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import aitta.cluster.HostNetworkLock;
import aitta.testing.TestLimits;
import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.ColorScheme;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Drives the web console in headless Chromium, from Debian's package. It records everything that a
 * page must not do: script errors, Content Security Policy violations, JavaScript dialogs, and
 * requests to hosts other than the page's node.
 */
final class ConsoleBrowser implements AutoCloseable {
  /** Directory where the tests save screenshots for manual inspection. */
  private static final Path SCREENSHOTS = Path.of("target", "console");

  private static final Path CHROMIUM =
      Path.of(System.getProperty("aitta.chromium", "/usr/bin/chromium"));

  /** The axe-core accessibility checker, at the path where {@code .ci/run} installs it. */
  private static final Path AXE = Path.of("node_modules", "axe-core", "axe.min.js");

  private static final List<String> FLAGS =
      List.of(
          "--no-sandbox",
          "--disable-gpu",
          "--disable-quic",
          "--disable-background-networking",
          "--no-first-run",
          "--disable-component-update",
          "--disable-sync");

  private static final String FAULTS = resource("/aitta/console/faults.js");

  private final HostNetworkLock network = HostNetworkLock.forBrowser();
  private final Playwright playwright;
  private final Browser browser;
  private final List<String> violations = new ArrayList<>();
  private BrowserContext context;
  private boolean ignoresCertificates;

  private ConsoleBrowser() {
    playwright =
        Playwright.create(
            new Playwright.CreateOptions().setEnv(Map.of("PLAYWRIGHT_SKIP_BROWSER_DOWNLOAD", "1")));
    browser =
        playwright
            .chromium()
            .launch(new BrowserType.LaunchOptions().setExecutablePath(CHROMIUM).setArgs(FLAGS));
  }

  static ConsoleBrowser start() {
    Installed.requireFile(CHROMIUM, "chromium");
    Installed.requireNpmPackage("axe-core");
    PlaywrightAssertions.setDefaultAssertionTimeout(TestLimits.WAIT_MILLIS);
    return new ConsoleBrowser();
  }

  /** Makes pages that are opened from now on accept any TLS certificate. */
  ConsoleBrowser ignoringCertificates() {
    ignoresCertificates = true;
    return this;
  }

  /** A viewport size and color scheme. */
  enum Viewport {
    DESKTOP_LIGHT(1280, 800, ColorScheme.LIGHT),
    DESKTOP_DARK(1280, 800, ColorScheme.DARK),
    PHONE_LIGHT(360, 740, ColorScheme.LIGHT),
    PHONE_DARK(360, 740, ColorScheme.DARK);

    private final int width;
    private final int height;
    private final ColorScheme scheme;

    Viewport(int width, int height, ColorScheme scheme) {
      this.width = width;
      this.height = height;
      this.scheme = scheme;
    }
  }

  /** Opens a new page in a new browser context, without cookies or local storage. */
  Page open(String base, Viewport look) {
    if (context != null) {
      // Remove the mocked routes first. A mocked response that is sent while the page closes would
      // fail the next Playwright call.
      context.pages().forEach(Page::unrouteAll);
      context.close();
      context = null;
    }
    violations.clear();
    context =
        browser.newContext(
            new Browser.NewContextOptions()
                .setViewportSize(look.width, look.height)
                .setColorScheme(look.scheme)
                .setIgnoreHTTPSErrors(ignoresCertificates)
                .setReducedMotion(com.microsoft.playwright.options.ReducedMotion.REDUCE));
    context.setDefaultTimeout(TestLimits.WAIT_MILLIS);
    context.addInitScript(
        "document.addEventListener('securitypolicyviolation', (e) =>"
            + " console.error('policy violated: ' + e.violatedDirective + ' ' + e.blockedURI))");
    context.onRequest(request -> {
      String url = request.url();
      if (!url.startsWith(base + "/") && !url.startsWith("blob:") && !url.startsWith("data:")) {
        violations.add("asked " + url);
      }
    });
    context.addInitScript(AXE);
    Page page = context.newPage();
    page.onConsoleMessage(message -> {
      // Chromium logs every 4xx and 5xx response, including those that the page expects.
      boolean isHttpError = message.text().startsWith("Failed to load resource");
      if (!isHttpError && List.of("error", "warning").contains(message.type())) {
        violations.add(message.type() + " " + message.text());
      }
    });
    page.onPageError(error -> violations.add("thrown " + error));
    page.onDialog(dialog -> {
      violations.add("dialog " + dialog.message());
      dialog.dismiss();
    });
    return page;
  }

  /**
   * Checks the page for accessibility and layout problems and for recorded violations, and saves a
   * screenshot named {@code what}.
   */
  @SuppressWarnings("unchecked")
  void check(Page page, String what) {
    List<String> faults = (List<String>) page.evaluate(FAULTS);
    screenshot(page, what);
    assertThat(faults)
        .as("accessibility and layout problems of %s; see the screenshot in %s", what, SCREENSHOTS)
        .isEmpty();
    expectNoViolations();
  }

  void expectNoViolations() {
    assertThat(violations).isEmpty();
  }

  void screenshot(Page page, String name) {
    page.screenshot(
        new Page.ScreenshotOptions().setPath(SCREENSHOTS.resolve(name + ".png")).setFullPage(true));
  }

  private static String resource(String name) {
    try (InputStream in = ConsoleBrowser.class.getResourceAsStream(name)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    browser.close();
    playwright.close();
    network.close();
  }
}

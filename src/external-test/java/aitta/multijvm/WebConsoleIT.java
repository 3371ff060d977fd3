package aitta.multijvm;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.multijvm.ConsoleBrowser.Viewport;
import aitta.server.frontend.redis.RespClient;
import com.microsoft.playwright.ElementHandle;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.assertions.LocatorAssertions.IsInViewportOptions;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the web console in a browser, while a node joins the cluster and another is killed. */
@AcceptanceTest
@TestMethodOrder(OrderAnnotation.class)
@Tag("external")
class WebConsoleIT {
  private static final String BUCKET = "barn";

  private static ConsoleBrowser browser;
  private static TestCluster cluster;
  private static String base;

  private Page page;

  @BeforeAll
  static void start() throws IOException {

    // Use the slowest handoff settings, so that transfers stay visible in the console.
    cluster =
        TestCluster.of("console", 3)
            .config("aitta.handoff { rate = 64KiB, concurrency = 1 }")
            .prepare();
    Path folder = Files.createDirectory(cluster.home().resolve("cluster"));
    for (int i = 0; i < 3; i++) {
      cluster.node(i).env().put("AITTA_ZONE", "zone-" + i % 2);
      String id = "n" + (i + 1);
      cluster.node(i).env().put("AITTA_DATA_DIR", folder.resolve(id).toString());
      // `aitta cluster` creates these start scripts.
      Files.createFile(folder.resolve("start-" + id));
    }
    cluster.nodes().forEach(TestNode::start);
    TestNode.awaitAllReady(cluster.nodes());
    base = cluster.node(0).url();
    TestClient client = cluster.client(0);
    for (String value : new String[] {"ten sacks", "nine sacks"}) {
      client
          .put(
              Paths.key(BUCKET, "oats"),
              value,
              "Aitta-Context",
              "none",
              "Content-Type",
              "text/plain")
          .expect(204);
    }
    client
        .put(Paths.key(BUCKET, "cart"), "{\"rye\":[1,2]}", "Content-Type", "application/json")
        .expect(204);
    client.put(Paths.key(BUCKET, "a-long-name-".repeat(20)), "x").expect(204);
    browser = ConsoleBrowser.start();
  }

  @AfterEach
  void expectNoBrowserErrors() {
    browser.expectNoViolations();
  }

  @AfterAll
  static void close() {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  private void open(String hash, Viewport look) {
    page = browser.open(base, look);
    page.navigate(base + "/" + hash);
  }

  private Locator button(String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private void awaitText(String text) {
    assertThat(page.locator("main")).containsText(text);
  }

  @Order(1)
  @ParameterizedTest
  @EnumSource(names = {"DESKTOP_LIGHT", "PHONE_DARK"})
  void everyPageRendersOnALightDesktopAndADarkPhone(Viewport look) {
    expectFit(look);
  }

  @Order(1)
  @ParameterizedTest
  @EnumSource(
      names = {"DESKTOP_LIGHT", "PHONE_DARK"},
      mode = EnumSource.Mode.EXCLUDE)
  @Tag("endurance")
  void everyPageRendersOnDesktopInDarkThemeAndOnPhoneInLightTheme(Viewport look) {
    expectFit(look);
  }

  private void expectFit(Viewport look) {
    String name = look.name().toLowerCase(Locale.ROOT).replace('_', '-');
    open("", look);
    awaitText("All 3 nodes are up");
    assertThat(page.locator(".segment")).hasCount(16 * 3);
    assertThat(page.locator(".nodes tbody tr")).hasCount(3);
    new ConsoleKeyboardTour(browser, page, name).walk();
  }

  @Order(2)
  @Test
  void navigationFocusesTheHeadingAndTheThemeSurvivesAReload() {
    open("", Viewport.DESKTOP_LIGHT);
    page.keyboard().press("Tab");
    assertThat(page.getByText("Skip to content")).isFocused();
    page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Traffic")).click();
    Locator heading =
        page.getByRole(
            AriaRole.HEADING, new Page.GetByRoleOptions().setName("Traffic").setExact(true));
    assertThat(heading).isFocused();
    assertThat(page).hasTitle("Traffic · Aitta");
    assertThat(page.locator("nav [aria-current=page]")).hasText("Traffic");
    button("Switch to the dark theme").click();
    page.reload();
    assertThat(page.locator("html")).hasAttribute("data-theme", "dark");
    assertThat(button("Switch to the light theme")).isVisible();
  }

  @Order(3)
  @Test
  void requestRatesArePlottedLive() {
    open("#/traffic", Viewport.DESKTOP_LIGHT);
    Locator reads = page.locator(".plot").first().locator(".line-0 .value");
    TestClient client = cluster.client(0);
    Awaitility.await()
        .until(() -> {
          client.get(Paths.key(BUCKET, "cart")).expect(200);
          return reads.textContent().matches("[0-9.]*[1-9][0-9.]*/s");
        });
    Locator svg = page.locator(".plot svg").first();
    svg.focus();
    page.keyboard().press("ArrowLeft");
    assertThat(svg.getAttribute("aria-label")).contains("read ", "write ");
    browser.check(page, "traffic-busy");
    page.reload(); // The plot survives a reload because the nodes keep the metric history.
    assertThat(page.locator(".plot path.line-0").first())
        .hasAttribute("d", Pattern.compile("M.*L.*L.*"));
    page.getByLabel("Plots of").selectOption("all nodes together");
    assertThat(reads).hasText(Pattern.compile(".*/s"));
  }

  @Order(3)
  @Test
  void namesBusyKeysSlowScriptsAndLeadersWithoutTrustingTheirNames() {
    String hostile = "<img/src=x/onerror=alert(1)>" + "w".repeat(300);
    open("#/traffic", Viewport.DESKTOP_LIGHT);
    try (RespClient redis = cluster.node(1).redis()) {
      assertThat(redis.ask("CLIENT", "SETNAME", "<b>" + "w".repeat(120))).isEqualTo("+OK");
      Awaitility.await()
          .until(() ->
              redis.ask("EVAL", "for i = 1, 10000000 do end return 1", "1", hostile).equals("1"));
      Awaitility.await()
          .until(() -> {
            redis.ask("GET", hostile);
            return page.locator(".busiest").allTextContents().toString().contains("redis-0 / <img");
          });
    }
    assertThat(page.locator("[aria-labelledby=slow-title]")).containsText("redis-0 / <img");
    assertThat(page.locator("[aria-labelledby=slow-title]")).containsText("<b>www");
    browser.check(page, "activity");
    page.setViewportSize(360, 740);
    browser.check(page, "activity-phone");
    page.waitForResponse(
        "**/top?by=bytes*", () -> page.getByLabel("Sort by").selectOption("bytes"));

    open("", Viewport.DESKTOP_LIGHT);
    assertThat(page.locator(".leaders tbody tr")).hasCount(3);
    assertThat(
            page.locator("[data-label='Leads the Redis databases']")
                .filter(new Locator.FilterOptions().setHasText(Pattern.compile("^0"))))
        .hasCount(1);
    browser.check(page, "leaders");
    page.setViewportSize(360, 740);
    browser.check(page, "leaders-phone");
    button("Safe to stop? Check n2").click();
    assertThat(page.getByRole(AriaRole.DIALOG)).containsText(Pattern.compile("caught.up"));
    browser.check(page, "ok-to-stop");
  }

  @Order(4)
  @Test
  void ratesAndQuantilesAreComputedAsInPrometheus() {
    open("", Viewport.DESKTOP_LIGHT);
    Object result =
        page.evaluate(
            """
            async () => {
              const { parse, buckets, quantile } = await import('/console/prometheus.js');
              const { History, reading, MOST } = await import('/console/history.js');
              const { ceiling } = await import('/console/plot.js');
              const text = (n) => `# TYPE x histogram
            aitta_http_requests_seconds_bucket{kind="read",status="200",le="0.1"} ${n}
            aitta_http_requests_seconds_bucket{kind="read",status="200",le="0.5"} ${2 * n}
            aitta_http_requests_seconds_bucket{kind="read",status="404",le="0.5"} ${n}
            aitta_http_requests_seconds_bucket{kind="read",status="200",le="+Inf"} ${3 * n}
            aitta_http_requests_seconds_count{kind="read",status="200"} ${3 * n}
            odd{name="a\\\\"b,}"} +Inf
            broken{
            `;
              const parsed = parse(text(10));
              const of = (n) => buckets(parse(text(n)), 'aitta_http_requests_seconds', (l) => l.status === '200');
              const history = new History();
              const add = (n, at) => history.add(reading(parse(text(n)), at));
              add(0, 0); add(10, 5000); add(2, 10000); add(4, 60000);
              const rates = history.rate('read').map((p) => p.value);
              for (let i = 0; i < 500; i++) { add(i, i); }
              return [parsed.get('odd')[0].labels.name, parsed.get('odd')[0].value, parsed.has('broken'),
                quantile(0.5, of(0), of(30)).toFixed(2), quantile(0.99, of(0), of(30)).toFixed(2), quantile(0.5, of(3), of(3)),
                rates.join(' '), history.readings.length === MOST, ceiling(0.03), ceiling(51)].join('|');
            }
            """);
    assertThat(result).isEqualTo("a\"b,}|Infinity|false|0.30|0.50|NaN|6 NaN NaN|true|0.05|100");
  }

  @Order(5)
  @Test
  void previewsRangeTransfersBeforeLettingANodeLeave() {
    page = browser.open(base, Viewport.DESKTOP_LIGHT);
    ConsoleMockResponses.transfers(page);
    page.navigate(base + "/");
    awaitText("n4 is joining");
    awaitText("Range 3: n1 → n4");
    assertThat(page.locator("[data-pending=n4]")).hasCount(8);
    assertThat(page.locator(".moving")).hasCount(1);
    browser.check(page, "transfers");
    page.getByLabel("Colour by zone").check();
    awaitText("attic: n4");
    button("Let n2 leave").click();
    Locator dialog = page.getByRole(AriaRole.DIALOG);
    assertThat(dialog).containsText("2 replicas would move");
    assertThat(dialog).containsText("n2 → n4: 2");
    assertThat(dialog).containsText("75 %");
    browser.check(page, "leave");
    assertThat(ConsoleMockResponses.posted()).containsExactly("/leave?dry-run=true");
    dialog.getByText("Let n2 leave", new Locator.GetByTextOptions().setExact(true)).click();
    assertThat(dialog).hasCount(0);
    assertThat(ConsoleMockResponses.posted()).containsExactly("/leave?dry-run=true", "/leave");
  }

  @Order(5)
  @Test
  void showsTheReplicationPlanAndTheProgressOfAChange() {
    for (Viewport look : List.of(Viewport.DESKTOP_LIGHT, Viewport.PHONE_DARK)) {
      page = browser.open(base, look);
      page.navigate(base + "/");
      awaitText("The plan is 3 replicas of each range.");
      ConsoleMockResponses.newRegion(page);
      awaitText("10 of 16 ranges have their planned owners");
      awaitText("waiting for n3 (catching up)");
      assertThat(page.locator(".regions tr:has-text('n3')")).containsText("6 replicas to copy");
      browser.check(page, "regions-" + look);
    }
  }

  @Order(6)
  @Test
  void leaveDialogWarnsWhenTooFewNodesWouldRemain() {
    open("", Viewport.PHONE_DARK);
    button("Let n2 leave").click();
    Locator dialog = page.getByRole(AriaRole.DIALOG);
    assertThat(dialog.getByRole(AriaRole.ALERT)).isVisible();
    assertThat(dialog.getByLabel("Do it anyway")).isVisible();
    assertThat(dialog.locator("button.danger")).isDisabled();
    browser.check(page, "leave-refused");
    page.keyboard().press("Escape");
    assertThat(button("Let n2 leave")).isFocused();
    assertThat(TestCluster.statuses(cluster.node(0))).containsEntry("n2", "up");
  }

  @Order(7)
  @Test
  void ringOfManyRangesStaysReadable() {
    page = browser.open(base, Viewport.PHONE_DARK);
    ConsoleMockResponses.large(page);
    page.navigate(base + "/");
    awaitText("4 096 ranges".replace(' ', '\u202f').replace("\u202franges", " ranges"));
    assertThat(page.locator(".segment").count()).isLessThanOrEqualTo(512 * 3);
    browser.check(page, "large");
    assertThat(page.locator(".ring-box")).isInViewport();
  }

  @Order(7)
  @Test
  void manyAlertsAndRangeNumbersLeaveTheRingAndTheChartsInView() {
    page = browser.open(base, Viewport.DESKTOP_LIGHT);
    ConsoleMockResponses.troubled(page);
    page.navigate(base + "/");
    assertThat(page.locator(".leaders")).containsText("0, 2, 4, 6, 8 and 2\u202f043 more");
    awaitText("these ranges: 1, 3, 5, 7, 9 and 2\u202f043 more.");
    IsInViewportOptions entirely = new IsInViewportOptions().setRatio(0.99);
    assertThat(page.locator(".ring-box")).isInViewport(entirely);
    assertThat(page.locator(".glance .plots")).isInViewport(entirely);
    assertThat(page.locator(".findings li").first()).containsText("Alert 20 ");
    browser.check(page, "troubled");
    page.setViewportSize(360, 740);
    assertThat(page.locator(".ring-box")).isInViewport();
    page.getByText("18 more messages").press("Enter");
    assertThat(page.getByText("Alert 19 ")).isVisible();
    browser.check(page, "troubled-phone");
  }

  @Order(7)
  @Test
  void sizesOfANodeAreFiguresWithoutABar() {
    open("", Viewport.DESKTOP_LIGHT);
    Locator sizes = page.locator(".nodes [data-label=Values]").first();
    assertThat(sizes).containsText(Pattern.compile("on disk.*free"));
    assertThat(sizes.locator(":empty")).hasCount(0);
  }

  @Order(7)
  @Test
  void chartSpansItsDataUpToFifteenMinutes() {
    open("", Viewport.DESKTOP_LIGHT);
    Object charts =
        page.evaluate(
            """
            async () => {
              const { Plot } = await import('/console/plot.js');
              return [60, 1200].map((seconds) => {
                const plot = new Plot('Requests', ['read'], String, 'h2');
                plot.show([Array.from({ length: seconds / 5 + 1 }, (_, i) => ({ at: 5000 * i, value: 1 }))]);
                const xs = plot.svg.querySelector('path').getAttribute('d').match(/(?<=[ML])[0-9]+/g);
                return `${plot.time.textContent} from ${xs[0]} to ${xs.at(-1)}`;
              });
            }
            """);
    assertThat(charts)
        .isEqualTo(List.of("last 60\u202fs from 4 to 476", "last 15\u202fmin from 4 to 476"));
  }

  @Order(7)
  @Test
  void listOfBucketsSaysWhichAreStrong() {
    open("#/data", Viewport.DESKTOP_LIGHT);
    assertThat(row(BUCKET).locator("[data-label=Consistency]")).hasText("eventual");
    String strong = "{\"consistency\":\"strong\"}";
    cluster
        .client(0)
        .put("/v1/buckets/ledger", strong, "Content-Type", "application/json")
        .expect(200);
    assertThat(row("ledger").locator("[data-label=Consistency]")).hasText("strong");
    browser.check(page, "bucket-list");
  }

  @Order(7)
  @Test
  void docsOnAPhoneStartWithTheContentAndOpenTheMenuOnRequest() {
    open("docs/", Viewport.PHONE_LIGHT);
    Locator entry = page.locator("nav a[href='redis.html']");
    assertThat(page.locator("h1")).isInViewport();
    assertThat(entry).isHidden();
    browser.check(page, "docs-phone");
    button("Menu").press("Enter");
    assertThat(entry).isVisible();
    page.keyboard().press("Escape");
    assertThat(entry).isHidden();
    page.setViewportSize(1280, 800);
    assertThat(entry).isVisible();
    assertThat(button("Menu")).isHidden();
  }

  @Order(7)
  @Test
  void docsAreSearchedByKeyboardOnANodeAndFromFiles() {
    Path files = Path.of("target/classes/aitta/docs").toAbsolutePath();
    for (String docs : List.of(base + "/docs", "file://" + files.toUri().getRawPath())) {
      String folder = docs.replaceFirst("/$", "");
      page = browser.open(folder, Viewport.DESKTOP_LIGHT);
      page.navigate(folder + "/index.html");
      page.getByText("Search the docs").press("Enter");
      Locator query = page.getByRole(AriaRole.SEARCHBOX);
      Locator best = page.locator("#results li").first();
      assertThat(query).isFocused();
      for (String term : List.of("AITTA_SEEDS", "ok-to-stop", "hinted handoff")) {
        query.fill(term);
        assertThat(best).containsText(Pattern.compile(term, Pattern.CASE_INSENSITIVE));
      }
      query.fill("lease");
      assertThat(best).containsText(Pattern.compile("\\b[Ll]ease"));
      query.fill("<img src=x> (zzzzzz");
      awaitText("No section matches.");
      query.fill("hinted hendoff");
      assertThat(best).containsText("Hinted handoff");
      if (docs.startsWith(base)) { // The accessibility checker cannot read local style sheets.
        browser.check(page, "docs-search");
      }
      query.press("ArrowDown");
      assertThat(best.locator("a")).isFocused();
      page.keyboard().press("Enter");
      assertThat(page.locator(":target")).containsText("Hinted handoff");
      page.goBack();
      assertThat(best).containsText("Hinted handoff");
    }
  }

  @Order(8)
  @Test
  void tokenIsRequestedAtSignInAndErasedAtSignOut() {
    page = browser.open(base, Viewport.PHONE_LIGHT);
    ConsoleMockResponses.requireToken(page, "secret.token");
    page.navigate(base + "/#/data/" + BUCKET);
    Locator field = page.getByLabel("Token");
    assertThat(field).isFocused();
    browser.check(page, "sign-in");
    field.fill("wrong");
    page.keyboard().press("Enter");
    awaitText("The node does not recognize this token.");
    assertThat(field).isFocused();
    field.fill("secret.token");
    page.keyboard().press("Enter");
    assertThat(page.locator("a[data-item]")).hasCount(3);
    assertThat(page.evaluate("() => JSON.stringify(localStorage) + location.href").toString())
        .doesNotContain("secret");
    page.navigate(base + "/#/data/" + BUCKET + "/forbidden");
    awaitText("lacks the role");
    button("Sign out").click();
    assertThat(field).isFocused();
    assertThat(page.evaluate("() => sessionStorage.length")).isEqualTo(0);
  }

  @Order(8)
  @Test
  void showsBackupsAndRaisesAnAlarmWhileOneFails() throws IOException {
    Path backups = cluster.home().resolve("backups");
    backUp("{'name':'monday'}");
    awaitCompletion("monday");
    // A file in the place of a node's directory makes its backups fail.
    Files.createDirectory(backups.resolve("shop"));
    Path obstacle = Files.createFile(backups.resolve("shop/n2"));
    Files.createFile(backups.resolve("tuesday"));
    backUp("{'name':'tuesday'}");
    backUp("{'name':'shop','every':'1s','keep':'7d'}");

    open("", Viewport.PHONE_DARK);
    Locator alarm = page.locator(".findings .bad a:has-text('is failing')");
    assertThat(alarm).containsText("The continuous backup is failing on n2.");
    assertThat(page.locator("#backup-alarm")).isVisible();
    assertThat(cluster.client(0).get("/metrics").text())
        .contains("aitta_alerts{kind=\"backup-failing\",node_id=\"n2\",severity=\"critical\"} 1");
    browser.check(page, "backup-alarm");
    alarm.press("Enter");
    assertThat(row("n2").first()).containsText(Pattern.compile("failing.*shop/n2"));
    assertThat(row("n1").first()).containsText("up to date");
    awaitText("without the data of n2");
    assertThat(row("monday")).containsText(Pattern.compile("complete.*3 of 3 nodes"));
    assertThat(row("tuesday")).containsText(Pattern.compile("failed.*tuesday/n1: not directory"));
    browser.check(page, "backups-failing-phone");
    page.setViewportSize(1280, 800);
    browser.check(page, "backups-failing");

    Files.delete(obstacle);
    open("#/backups", Viewport.DESKTOP_LIGHT);
    awaitText("The continuous backup is up to date on all nodes.");
    assertThat(page.locator("#backup-alarm")).isHidden();
    assertThat(page.locator(".facts"))
        .containsText(Pattern.compile("Restorable[-0-9: ]+ to [-0-9: ]+$"));
    browser.check(page, "backups");
    button("monday").press("Enter");
    assertThat(page.getByRole(AriaRole.DIALOG))
        .containsText(backups.resolve("monday/n3").toString());
    browser.check(page, "backup-shares");
    page.keyboard().press("Escape");
    assertThat(button("monday")).isFocused();

    backUp("{'name':'shop','stop':true}");
    page.reload();
    assertThat(row("shop")).containsText("stopped");
    assertThat(page.locator(".findings .bad:has-text('one-time')"))
        .hasText(
            "The latest one-time backup is incomplete. See 'aitta backup', and take another one.");
    backUp("{'name':'wednesday'}");
    awaitCompletion("wednesday");
  }

  private static void backUp(String request) {
    cluster
        .client(0)
        .post("/v1/cluster/backup", request.replace('\'', '"'), "Content-Type", "application/json")
        .expect(202);
  }

  private static void awaitCompletion(String name) {
    Awaitility.await()
        .until(() ->
            cluster
                .client(0)
                .get("/v1/cluster/backup/" + name)
                .json()
                .path("state")
                .asText()
                .equals("done"));
  }

  private Locator row(String header) {
    return page.locator("tr:has(th :text-is('" + header + "'))");
  }

  @Order(8)
  @Test
  void overdueBackupIsShownEvenIfBackupsCannotBeListed() {
    page = browser.open(base, Viewport.DESKTOP_LIGHT);
    ConsoleMockResponses.overdueBackup(page);
    page.navigate(base + "/#/backups");
    assertThat(page.locator(".findings .bad"))
        .containsText("The continuous backup is overdue on n2.");
    assertThat(row("n1")).containsText("up to date");
    assertThat(row("n3")).containsText("not responding");
    assertThat(page.getByRole(AriaRole.ALERT)).containsText("the node is busy");
    browser.check(page, "backups-overdue");
  }

  @Order(9)
  @Test
  void showsRangeTransfersToAJoiningNode() {
    byte[] large = new byte[200_000];
    for (int i = 0; i < 30; i++) {
      cluster.client(0).put(Paths.key("grain", "sack-" + i), large).expect(204);
    }
    open("", Viewport.DESKTOP_LIGHT);
    awaitText("All 3 nodes are up");
    cluster.addNode("n4").start();
    assertThat(page.locator(".transfers li").first()).containsText("n4");
    assertThat(page.locator("[data-pending=n4]").first()).isVisible();
    browser.check(page, "transfer-under-way");
  }

  @Order(10)
  @Test
  void showsAKilledNodeAndItsPendingHints() {
    open("", Viewport.DESKTOP_DARK);
    assertThat(page.locator(".nodes tbody tr")).hasCount(4);
    cluster.node(2).kill();
    awaitText("n3 cannot be reached");
    awaitText(cluster.home().resolve("cluster/start-n3").toString());
    for (int i = 0; i < 20; i++) {
      cluster.client(0).put(Paths.key(BUCKET, "hinted-" + i), "v").expect(204);
    }
    awaitText("for n3");
    assertThat(page.locator("tr.away")).containsText("unreachable");
    assertThat(page.locator(".segment.away").first()).isVisible();
    awaitText("This report is incomplete: n3 is unreachable.");
    browser.check(page, "killed");
    button("Safe to stop? Check n1").click();
    assertThat(page.getByRole(AriaRole.DIALOG)).containsText("n3 is unreachable");
    browser.check(page, "not-ok-to-stop");
    String key =
        IntStream.range(0, 20)
            .mapToObj(i -> "hinted-" + i)
            .filter(this::isOwnedByKilledNode)
            .findFirst()
            .orElseThrow();
    page.navigate(base + "/#/data/" + BUCKET + "/" + key);
    page.getByText("What each owner holds").click();
    assertThat(page.locator(".replicas tbody")).containsText("did not answer");
    browser.check(page, "killed-copies");
  }

  /**
   * Returns whether n3 owns the key. If the response mentions n3, then n3 is an owner, because only
   * reachable nodes are listed as fallback nodes.
   */
  private boolean isOwnedByKilledNode(String key) {
    String where = "/v1/cluster/locate?bucket=" + BUCKET + "&key=" + key;
    return cluster.client(0).get(where).expect(200).text().contains("\"n3\"");
  }

  @Order(11)
  @Test
  void startsARepairOfAllRangesAndShowsItsStatus() {
    open("", Viewport.DESKTOP_LIGHT);
    assertThat(page.locator("main")).containsText(Pattern.compile("waiting for .*n3"));
    button("Compare all ranges now").click();
    // The comparison may already have finished, because there is little data.
    assertThat(page.locator("#said"))
        .containsText(Pattern.compile("All (16 )?ranges (are being|have been) compared\\."));
  }

  @Order(12)
  @Test
  void marksThePageAsStaleWhenTheNodeStopsResponding() {
    open("", Viewport.PHONE_DARK);
    awaitText("n3 cannot be reached");
    page.context().setOffline(true);
    assertThat(page.locator("#stale")).containsText("The data shown is from");
    assertThat(page.locator("body")).hasClass("stale");
    // The last known state stays visible. Nodes other than n3 may also have been unreachable then.
    assertThat(page.locator("tr.away").last()).containsText("unreachable");
    browser.check(page, "stale");
    page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Data")).click();
    awaitText("This node is not responding.");
    // There are two such buttons: one for buckets and one for conflicts. Once the browser is
    // online,
    // the page's periodic refresh can remove them at any moment.
    ElementHandle retry = button("Try again").first().elementHandle();
    page.context().setOffline(false);
    retry.evaluate("button => button.click()");
    assertThat(page.locator("#stale")).isHidden();
  }
}

package aitta.multijvm;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.multijvm.ConsoleBrowser.Viewport;
import aitta.server.frontend.redis.RespClient;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Base64;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests the console's pages for buckets, keys and values in a real browser, against a healthy
 * cluster.
 */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
@Tag("external")
class ConsoleDataIT {
  /** An XSS payload, which runs a script if the console renders it as HTML. */
  private static final String HOSTILE = "<img src=x onerror=alert(1)><script>alert(2)</script>";

  private static ConsoleBrowser browser;

  private final TestNode node;
  private final TestClient client;
  private final String base;
  private final String bucket = Paths.fresh("console");
  private Page page;

  ConsoleDataIT(TestCluster cluster) {
    this.node = cluster.node(0);
    this.client = cluster.client(0);
    this.base = cluster.node(0).url();
  }

  @BeforeAll
  static void startBrowser() {

    browser = ConsoleBrowser.start();
  }

  @AfterEach
  void expectNoBrowserViolations() {
    browser.expectNoViolations();
  }

  @AfterAll
  static void close() {
    if (browser != null) {
      browser.close();
    }
  }

  private void open(String hash) {
    page = browser.open(base, Viewport.DESKTOP_LIGHT);
    page.navigate(base + "/" + hash);
  }

  private String hash(String encodedKey) {
    return "#/data/" + bucket + "/" + encodedKey;
  }

  private Locator button(String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private Locator heading(String name) {
    return page.getByRole(AriaRole.HEADING, new Page.GetByRoleOptions().setName(name));
  }

  private Locator value() {
    return page.getByLabel("Text of the value");
  }

  private void done(String message) {
    assertThat(page.locator(".done")).hasText(message);
  }

  @Test
  void keyCanBeCreatedEditedGivenATtlAndDeletedByKeyboard() {
    open("#/data");
    page.getByLabel("Open by name").fill(bucket);
    page.keyboard().press("Enter");
    assertThat(heading(bucket)).isFocused();
    assertThat(page.locator(".page-place")).containsText("No keys in this bucket.");
    page.getByLabel("Open or create a key").fill("lunch/menü 1");
    page.keyboard().press("Enter");
    assertThat(heading("lunch/menü 1")).isFocused();
    button("Create it").press("Enter");
    assertThat(page.getByLabel("Value", new Page.GetByLabelOptions().setExact(true))).isFocused();
    page.keyboard().type("soup\nbread");
    button("Create").press("Enter");
    done("Created.");
    String path = Paths.key(bucket, "lunch/menü 1");
    assertThat(client.get(path).expect(200).text()).isEqualTo("soup\nbread");
    assertThat(client.get(path).requireHeader("Content-Type"))
        .isEqualToIgnoringCase("text/plain; charset=utf-8");

    button("Edit").press("Enter");
    page.keyboard().press("Control+End");
    page.keyboard().type("\nbeer");
    page.getByLabel("Time to live").fill("soon");
    button("Save").press("Enter");
    assertThat(page.getByRole(AriaRole.ALERT))
        .hasText(
            "Enter the time to live as a number and a unit, such as 30s, 15m, 12h or 7d, or leave it"
                + " empty.");
    page.getByLabel("Time to live").fill("12h");
    button("Save").press("Enter");
    done("Saved.");
    Reply edited = client.get(path).expect(200);
    assertThat(edited.text()).isEqualTo("soup\nbread\nbeer");
    assertThat(edited.header("Aitta-Expires")).isPresent();

    button("Delete").press("Enter");
    page.keyboard().press("Escape");
    assertThat(page.getByRole(AriaRole.DIALOG)).hasCount(0);
    assertThat(button("Delete")).isFocused();
    button("Delete").press("Enter");
    page.getByRole(AriaRole.DIALOG)
        .getByText("Delete", new Locator.GetByTextOptions().setExact(true))
        .press("Enter");
    done("Deleted.");
    client.get(path).expect(404);
  }

  @Test
  void eventualBucketHidesActionsThatNeedAStrongBucket() {
    client.put(Paths.key(bucket, "visits"), "7", "Content-Type", "text/plain").expect(204);
    open(hash("visits"));
    assertThat(page.locator(".head button")).hasText(new String[] {"Edit", "Download", "Delete"});
    browser.check(page, "eventual-number");
    page.navigate(base + "/" + hash("missing"));
    assertThat(page.locator(".object button")).hasText(new String[] {"Create it"});

    page.navigate(base + "/#/data");
    page.getByLabel("Create a strong bucket").fill(bucket);
    page.keyboard().press("Enter");
    assertThat(page.getByRole(AriaRole.ALERT).first()).containsText("has keys");
    browser.check(page, "bucket-not-empty");
    page.navigate(base + "/#/data/" + bucket);
    assertThat(page.locator(".consistency")).containsText("Eventual bucket");
  }

  @Test
  void newStrongBucketOffersDataTypesIncrementsAndTtlChanges() {
    open("#/data");
    page.getByLabel("Create a strong bucket").fill(bucket);
    page.keyboard().press("Enter");
    assertThat(heading(bucket)).isFocused();
    assertThat(page.locator(".consistency")).containsText("Strong bucket");
    browser.check(page, "strong-bucket");
    page.navigate(base + "/" + hash("missing"));
    assertThat(page.locator(".object button"))
        .hasText(new String[] {"Create it", "Map", "Set", "Sorted set"});

    client.put(Paths.key(bucket, "visits"), "7", "Content-Type", "text/plain").expect(204);
    page.navigate(base + "/" + hash("visits"));
    assertThat(button("Add")).isVisible();
    button("Time to live").press("Enter");
    assertThat(page.getByLabel("From now")).isFocused();
    browser.check(page, "time-to-live");
    page.getByLabel("From now").fill("7d");
    page.keyboard().press("Enter");
    done("The time to live is set.");
    assertThat(page.getByText("in 7\u202fd")).isVisible();
  }

  @Test
  void sortedSetMembersCanBeSortedIncrementedAndDeleted() {
    client.putJson(Paths.bucket(bucket), "{\"consistency\":\"strong\"}").expect(200);
    String ann = Paths.key(bucket, "scores") + "/ranking/ann";
    client.put(ann + "?ttl=2d", "7").expect(204);
    client.put(Paths.key(bucket, "scores") + "/ranking/bob", "12").expect(204);
    open("#/data/" + bucket);
    assertThat(page.locator("[data-label=Expires]")).hasText("in 2\u202fd");
    page.locator("a[data-item]").click();
    Locator members = page.locator("a[data-item]");
    assertThat(members).hasText(new String[] {"bob", "ann"});
    page.getByLabel("Order", new Page.GetByLabelOptions().setExact(true)).selectOption("lowest");
    assertThat(members).hasText(new String[] {"ann", "bob"});
    browser.check(page, "fields");
    members.first().click();
    assertThat(heading("ann")).isFocused();
    button("Add").click();
    page.getByRole(AriaRole.TEXTBOX).fill("5.5");
    page.keyboard().press("Enter");
    done("Added.");
    assertThat(client.get(ann).expect(200).text()).isEqualTo("12.5");
    button("Delete").click();
    page.getByRole(AriaRole.DIALOG)
        .getByText("Delete", new Locator.GetByTextOptions().setExact(true))
        .click();
    done("Deleted.");
    client.get(ann).expect(404);
  }

  @Test
  void listIsPaginatedAndShowsBinaryElementsInHex() {
    String key = Paths.fresh("queue");
    try (RespClient redis = node.redis()) {
      assertThat(redis.ask("RPUSH", key, HOSTILE, "\0\1\2", "", "{\"rye\":12}")).isEqualTo("4");
      redis.pipeline(IntStream.range(4, 60).mapToObj(i -> "RPUSH " + key + " job-" + i).toList());
      assertThat(redis.read(56)).endsWith("60");
      open("#/data/redis-0/" + key);
      Locator values = page.locator("[data-label=Value]");
      assertThat(values).hasCount(50);
      assertThat(values).containsText(new String[] {HOSTILE, "00 01 02 binary", "(empty)"});
      browser.check(page, "list");
      button("0").press("ArrowDown");
      page.keyboard().press("Enter");
      assertThat(page.getByLabel("Bytes of the value")).containsText("000000  00 01 02");
      browser.check(page, "list-element");
      page.keyboard().press("Escape");
      assertThat(button("1")).isFocused();

      button("Next").press("Enter");
      assertThat(values.first()).hasText("job-50");
      assertThat(button("Next")).isDisabled();
      startAt("Start at index", "last");
      assertThat(page.getByRole(AriaRole.ALERT)).containsText("Enter the index as a whole number");
      startAt("Start at index", "59");
      assertThat(values).hasText(new String[] {"job-59"});
      button("59").focus();
      assertThat(redis.ask("RPUSH", key, "late")).isEqualTo("61");
      assertThat(values).hasText(new String[] {"job-59", "late"});
      assertThat(button("59")).isFocused();
      startAt("Start at index", "61");
      assertThat(page.locator(".page-place")).hasText("The list ends before this index.");
    }
  }

  @Test
  void streamShowsItsEntriesApartFromItsConsumerGroups() {
    String key = Paths.fresh("events");
    try (RespClient redis = node.redis()) {
      redis.ask("XADD", key, "1700000000000-0", "a&b=c", HOSTILE, "raw", "\0\1", "raw", "1+1 2");
      redis
          .pipeline(
              IntStream.range(1, 100)
                  .mapToObj(i -> "XADD " + key + " 1700000000000-" + i + " sacks " + i)
                  .toList())
          .read(99);
      assertThat(redis.ask("XGROUP", "CREATE", key, "mail:eu", "0")).isEqualTo("+OK");
      redis.ask("XREADGROUP", "GROUP", "mail:eu", "anna", "COUNT", "1", "STREAMS", key, ">");
    }
    open("#/data/redis-0/" + key);
    Locator entries = page.locator("button[data-item]");
    assertThat(entries).hasCount(50);
    assertThat(page.locator(".facts")).containsText(Pattern.compile("0-99.*ever added100"));
    assertThat(page.locator(".pairs").first().locator("dt, dd"))
        .containsText(new String[] {"a&b=c", HOSTILE, "raw", "00 01 binary", "raw", "1+1 2"});
    page.locator(".groups summary").press("Enter");
    assertThat(page.locator(".groups tbody th"))
        .hasText(new String[] {"mail:eu", "mail:eu", "mail:eu"});
    assertThat(page.locator("[data-label=Record]"))
        .hasText(new String[] {"group", "consumer anna", "pending entry 1700000000000-0"});
    browser.check(page, "stream");
    button("Next").click();
    assertThat(entries.last()).hasText("1700000000000-99");
    assertThat(button("Next")).isDisabled();
    startAt("Start at id or time", "2023-11-15 22:00");
    assertThat(page.getByLabel("Entries").first()).containsText("no entries from this point on");
    startAt("Start at id or time", "1700000000000");
    entries.first().press("Enter");
    assertThat(page.getByRole(AriaRole.DIALOG)).containsText("Entry 1700000000000-0");
    browser.check(page, "stream-entry");

    page = browser.open(base, Viewport.PHONE_DARK);
    page.navigate(base + "/#/data/redis-0/" + key);
    startAt("Start at id or time", "1700000000000-98");
    assertThat(page.locator("button[data-item]"))
        .hasText(new String[] {"1700000000000-98", "1700000000000-99"});
    browser.check(page, "stream-phone");
  }

  private void startAt(String label, String position) {
    page.getByLabel(label).fill(position);
    page.keyboard().press("Enter");
  }

  @Test
  void writeConcurrentWithAnEditSurvivesAsASibling() {
    String path = Paths.key(bucket, "k");
    client.put(path, "first", "Content-Type", "text/plain").expect(204);
    open(hash("k"));
    button("Edit").click();
    client.put(path, "of somebody else", "Content-Type", "text/plain").expect(204);
    page.getByLabel("Value", new Page.GetByLabelOptions().setExact(true)).fill("mine");
    button("Save").click();
    done("Saved.");
    assertThat(page.locator(".sibling")).hasCount(2);
    assertThat(client.get(path).expect(300).siblingTexts())
        .containsExactly("mine", "of somebody else");
  }

  @Test
  void siblingsCanBeResolvedByKeepingOneMergingOrDeleting() {
    String path = Paths.key(bucket, "oats");
    client.put(path, "ten", "Aitta-Context", "none", "Content-Type", "text/plain").expect(204);
    client.put(path, "nine", "Aitta-Context", "none", "Content-Type", "text/x-odd").expect(204);
    client.delete(path, "Aitta-Context", "none").expect(204);
    open("#/data/" + bucket);
    assertThat(page.locator("tr", new Page.LocatorOptions().setHasText("oats")))
        .containsText("3 versions");
    page.getByText("oats", new Page.GetByTextOptions().setExact(true)).click();
    assertThat(page.locator(".sibling")).hasCount(3);
    assertThat(page.locator(".sibling").filter(new Locator.FilterOptions().setHasText("deleted")))
        .hasCount(1);
    browser.check(page, "siblings");
    button("Write a merge").click();
    Locator area = page.getByLabel("Value", new Page.GetByLabelOptions().setExact(true));
    assertThat(area).isFocused();
    assertThat(area.inputValue().lines().sorted().toList()).containsExactly("nine", "ten");
    String cart = Paths.key(bucket, "cart");
    String json = "application/json";
    for (String value : new String[] {"{\"rye\":1,\"oats\":2}", "{\"rye\":1,\"oats\":3}"}) {
      client.put(cart + "?w=all", value, "Aitta-Context", "none", "Content-Type", json).expect(204);
    }
    area.fill("nineteen");
    button("Save the merge").click();
    done("Resolved: the merge is saved.");
    assertThat(client.get(path).expect(200).text()).isEqualTo("nineteen");
    assertThat(page.getByText("Next key with conflicting versions")).isVisible();

    page.navigate(base + "/" + hash("cart"));
    assertThat(page.locator("mark")).hasText(new String[] {"  \"oats\": 2", "  \"oats\": 3"});
    button("Write a merge").click();
    // The proposed merge concatenates the siblings, which is not valid JSON.
    button("Save the merge").click();
    assertThat(page.getByRole(AriaRole.ALERT).last()).containsText("This is not valid JSON");
    client.get(cart).expect(300);
    area.fill("{\"rye\": 1, \"oats\": 5}");
    button("Save the merge").click();
    done("Resolved: the merge is saved.");
    page.navigate(base + "/" + hash("oats"));

    client.put(path, "twelve", "Aitta-Context", "none", "Content-Type", "text/x-odd").expect(204);
    page.reload();
    Locator twelve = page.locator(".sibling", new Page.LocatorOptions().setHasText("twelve"));
    twelve
        .getByRole(AriaRole.BUTTON)
        .filter(new Locator.FilterOptions().setHasText("Keep this one"))
        .click();
    assertThat(page.locator(".done")).containsText("is kept.");
    Reply kept = client.get(path).expect(200);
    assertThat(kept.text()).isEqualTo("twelve");
    assertThat(kept.requireHeader("Content-Type")).isEqualTo("text/x-odd");

    client.delete(path, "Aitta-Context", "none").expect(204);
    page.reload();
    page.locator(".sibling .danger").click();
    done("Resolved: the key is deleted.");
    client.get(path).expect(404);
  }

  @Test
  void scriptsInKeysValuesAndContentTypesAreNotExecuted() {
    String key = HOSTILE + "\u202e\u0000";
    client.put(Paths.key(bucket, key), HOSTILE, "Content-Type", "text/html").expect(204);
    String svg =
        "<svg xmlns='http://www.w3.org/2000/svg' width='9' height='9' onload='alert(3)'>"
            + "<script>alert(4)</script><image href='http://127.0.0.1:1/x'/></svg>";
    client.put(Paths.key(bucket, "svg"), svg, "Content-Type", "image/svg+xml").expect(204);
    client.put(Paths.key(bucket, "lie"), HOSTILE, "Content-Type", "image/png;\"<b>\"=\"<b>\"");
    client.put(Paths.key(bucket, "lie2"), HOSTILE, "Content-Type", "image/png").expect(204);
    for (String value : new String[] {HOSTILE, "other" + HOSTILE}) {
      client
          .put(
              Paths.key(bucket, "two"), value, "Aitta-Context", "none", "Content-Type", "text/html")
          .expect(204);
    }
    open("#/data/" + bucket);
    Locator link = page.locator("a[data-item]", new Page.LocatorOptions().setHasText("<img src=x"));
    assertThat(link).hasText(HOSTILE + "%E2%80%AE%00");
    link.click();
    assertThat(value()).hasText(HOSTILE);
    page.getByText("What each owner holds").click();
    assertThat(page.locator(".replicas tbody tr:has-text('owner')")).hasCount(3);
    page.navigate(base + "/" + hash("svg"));
    assertThat(page.locator("img.picture")).isVisible();
    // The image element appears before its src attribute is set, so the assertion waits.
    assertThat(page.locator("img.picture"))
        .hasAttribute("src", Pattern.compile("^data:image/svg\\+xml.*"));
    page.navigate(base + "/" + hash("lie2"));
    assertThat(
            page.getByRole(AriaRole.ALERT)
                .filter(new Locator.FilterOptions().setHasText("not a valid image")))
        .isVisible();
    button("Text").click();
    assertThat(value()).hasText(HOSTILE);
    page.navigate(base + "/" + hash("two"));
    assertThat(page.locator(".sibling pre")).hasCount(2);
    page.navigate(base + "/#/data/" + "%3Cscript%3Ealert(5)%3C%2Fscript%3E/%3Cscript%3E");
    assertThat(heading("Not found")).isVisible();
    assertThat(page.locator("main img[src='x'], main script, main b, iframe, object, embed"))
        .hasCount(0);
  }

  @Test
  void valuesAreRenderedAccordingToTheirContentType() throws IOException {
    String json = "{\"n\":12345678901234567890,\"a\":[1,{}],\"a\":\"ü\"}";
    client.put(Paths.key(bucket, "json"), json, "Content-Type", "application/json").expect(204);
    open(hash("json"));
    assertThat(value())
        .hasText(
            "{\n"
                + "  \"n\": 12345678901234567890,\n"
                + "  \"a\": [\n"
                + "    1,\n"
                + "    {}\n"
                + "  ],\n"
                + "  \"a\": \"ü\"\n"
                + "}");
    button("Hex").click();
    assertThat(page.getByLabel("Bytes of the value"))
        .containsText("000000  7b 22 6e 22 3a 31 32 33  34 35");

    byte[] png =
        Base64.getDecoder()
            .decode(
                "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==");
    client.put(Paths.key(bucket, "png"), png, "Content-Type", "image/png").expect(204);
    page.navigate(base + "/" + hash("png"));
    assertThat(page.locator("img.picture")).hasJSProperty("naturalWidth", 1);

    byte[] windows = "one\r\ntwo\r\n".getBytes(StandardCharsets.UTF_8);
    client.put(Paths.key(bucket, "crlf"), windows, "Content-Type", "text/plain").expect(204);
    page.navigate(base + "/" + hash("crlf"));
    button("Edit").click();
    button("Save").click();
    done("Saved.");
    assertThat(client.get(Paths.key(bucket, "crlf")).body()).isEqualTo(windows);
    button("Edit").click();
    page.getByLabel("Value", new Page.GetByLabelOptions().setExact(true)).fill("ab");
    page.locator("form.editor")
        .getByText("Hex", new Locator.GetByTextOptions().setExact(true))
        .click();
    assertThat(page.getByLabel("Value, in hex")).hasValue("61 62");

    byte[] large = "0123456789".repeat(105_000).getBytes(StandardCharsets.UTF_8);
    large[large.length - 1] = '!';
    client
        .put(
            Paths.key(bucket, "large"),
            java.util.Arrays.copyOf(large, 1 << 20),
            "Content-Type",
            "text/plain")
        .expect(204);
    page.navigate(base + "/" + hash("large"));
    assertThat(page.getByText("Showing the first 256 KiB. Download the value to see all of it."))
        .isVisible();
    Download download = page.waitForDownload(() -> button("Download").click());
    assertThat(Files.size(download.path())).isEqualTo(1 << 20);

    client
        .put(
            Paths.key(bucket, "odd"),
            "not gzip",
            "Content-Type",
            "text/plain",
            "Content-Encoding",
            "gzip")
        .expect(204);
    page.navigate(base + "/" + hash("odd"));
    assertThat(page.getByText("Stored with Content-Encoding gzip")).isVisible();
  }

  @Test
  void opensBinaryKeysAndKeysThatConsistOfDots() {
    client.put(Paths.key(bucket, new byte[] {0, (byte) 0xff, '/', '%'}), "bytes").expect(204);
    client
        .put("/v1/buckets/" + bucket + "/keys/%2E%2E", "up", "Content-Type", "text/plain")
        .expect(204);
    open("#/data/" + bucket);
    page.getByText("%00%FF%2F%25", new Page.GetByTextOptions().setExact(true)).click();
    assertThat(value()).hasText("bytes");
    page.goBack();
    page.getByText("..", new Page.GetByTextOptions().setExact(true)).click();
    assertThat(value()).hasText("up");
    button("Edit").click();
    page.getByLabel("Value", new Page.GetByLabelOptions().setExact(true)).fill("upper");
    button("Save").click();
    done("Saved.");
    assertThat(client.get("/v1/buckets/" + bucket + "/keys/%2E%2E").text()).isEqualTo("upper");
    button("Delete").click();
    page.mouse().click(5, 5);
    assertThat(page.getByRole(AriaRole.DIALOG)).hasCount(0);
    button("Delete").click();
    page.goBack();
    assertThat(page.getByRole(AriaRole.DIALOG)).hasCount(0);
    page.goForward();
    button("Delete").click();
    page.getByRole(AriaRole.DIALOG)
        .getByText("Delete", new Locator.GetByTextOptions().setExact(true))
        .click();
    done("Deleted.");
    client.get("/v1/buckets/" + bucket + "/keys/%2E%2E").expect(404);
  }

  @Test
  void keyListIsPaginatedAndNavigableWithArrowKeys() {
    StringBuilder operations = new StringBuilder();
    for (int i = 0; i < 120; i++) {
      String operation = "{\"op\":\"put\",\"bucket\":\"%s\",\"key\":\"k%03d\",\"value\":\"\"}";
      operations.append(i == 0 ? "" : ",").append(operation.formatted(bucket, i));
    }
    client
        .send(
            "POST",
            "/v1/batch?w=all",
            ("{\"operations\":[" + operations + "]}").getBytes(StandardCharsets.UTF_8),
            "Content-Type",
            "application/json")
        .expect(200);
    open("#/data/" + bucket);
    Locator keys = page.locator("a[data-item]");
    assertThat(keys).hasCount(50);
    button("Next").click();
    assertThat(keys.first()).hasText("k050");
    button("Next").click();
    assertThat(keys).hasCount(20);
    assertThat(button("Next")).isDisabled();
    button("Previous").click();
    assertThat(keys.first()).hasText("k050");
    keys.first().focus();
    page.keyboard().press("ArrowDown");
    assertThat(keys.nth(1)).isFocused();
    page.keyboard().press("End");
    assertThat(keys.last()).isFocused();
    page.getByLabel("Beginning with").fill("k11");
    assertThat(keys).hasCount(10);
    page.getByLabel("Beginning with").fill("none");
    assertThat(page.getByText("No key begins with none.").first()).isVisible();
  }

  @Test
  void bucketPropertiesCanBeChangedAndReset() {
    open("#/data/" + bucket);
    page.getByText("Properties of the bucket").click();
    page.getByLabel("Concurrent writes").selectOption("latest");
    page.getByLabel("Time to live of new values").fill("soon");
    button("Save properties").click();
    assertThat(page.getByRole(AriaRole.ALERT).filter(new Locator.FilterOptions().setHasText("ttl")))
        .isVisible();
    page.getByLabel("Time to live of new values").fill("7d");
    button("Save properties").click();
    assertThat(page.locator("#said")).containsText("Properties saved.");
    assertThat(client.get("/v1/buckets/" + bucket).text()).contains("\"latest\"", "\"7d\"");
    button("Reset to defaults").click();
    assertThat(page.locator("#said")).containsText("Properties reset to their defaults.");
    assertThat(client.get("/v1/buckets/" + bucket).text()).contains("\"siblings\"");
  }

  @Test
  void pagesUpdateLiveWhenOtherClientsWrite() {
    String rye = Paths.key(bucket, "rye");
    open("#/data/" + bucket);
    assertThat(page.locator(".page-place")).containsText("No keys in this bucket.");

    client.put(rye, "twelve sacks", "Content-Type", "text/plain").expect(204);
    page.locator("a[data-item]").click();
    Locator value = page.getByLabel("Text of the value");
    assertThat(value).hasText("twelve sacks");
    client.put(rye, "eleven sacks", "Content-Type", "text/plain").expect(204);
    assertThat(value).hasText("eleven sacks");
    client.delete(rye).expect(204);
    assertThat(page.locator(".object")).containsText("This key does not exist");

    page.navigate(base + "/#/data");
    String another = Paths.fresh("watch");
    page.getByLabel("Beginning with").fill(another);
    assertThat(page.locator(".page-place").first()).containsText("No bucket begins with");
    client.put(Paths.key(another, "first"), "x").expect(204);
    assertThat(page.locator("a[data-item]").first()).hasText(another);
  }
}

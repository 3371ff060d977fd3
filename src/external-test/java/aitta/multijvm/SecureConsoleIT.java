package aitta.multijvm;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.SecureNodes;
import aitta.cluster.TestCluster;
import aitta.core.model.Key;
import aitta.multijvm.ConsoleBrowser.Viewport;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Tests the web console of a cluster that requires tokens and TLS. */
@AcceptanceTest
@Tag("external")
@TestMethodOrder(OrderAnnotation.class)
class SecureConsoleIT {
  private static final int KEYS = 60;
  private static final int RANGES = 16;

  @TempDir static Path folder;

  private static ConsoleBrowser browser;
  private static SecureNodes nodes;
  private static String base;
  private static String admin;
  private static String reader;

  @BeforeAll
  static void start() {
    browser = ConsoleBrowser.start();
    admin = token("ops", "admin");
    reader = token("guest", "reader:bucket=barn");
    TestCluster cluster =
        TestCluster.of("secure-console", 3)
            .with("AITTA_REPLICAS", "2")
            .with("AITTA_RANGES", "" + RANGES);
    nodes = new SecureNodes(cluster, folder, folder.resolve("tokens"));
    base = nodes.url(0);
    try (AittaClient client = nodes.client(admin)) {
      for (int i = 0; i < KEYS; i++) {
        client.put(
            Key.of("barn", "k" + i), Value.text("sacks " + i), WriteOptions.DEFAULT.w("all"));
      }
    }
  }

  @AfterAll
  static void close() {
    if (nodes != null) {
      nodes.close();
    }
    if (browser != null) {
      browser.close();
    }
  }

  @Test
  @Order(1)
  void consoleShowsOnlyWhatTheTokenPermits() {
    Page stranger = browser.open(base, Viewport.DESKTOP_LIGHT);
    // The browser does not know the cluster's certificate authority.
    assertThatThrownBy(() -> stranger.navigate(base + "/")).hasMessageContaining("ERR_CERT");

    Page page = browser.ignoringCertificates().open(base, Viewport.PHONE_DARK);
    Locator main = page.locator("main");
    page.navigate(base + "/#/data/barn");
    signIn(page, admin + "x");
    assertThat(main).containsText("The node does not recognize this token.");
    signIn(page, reader);
    assertThat(main).containsText("k17");
    page.navigate(base + "/#/data/barn/k17");
    assertThat(main).containsText("sacks 17");
    page.navigate(base + "/#/data/mill/k17");
    assertThat(main).containsText("lacks the role");
    page.navigate(base + "/");
    assertThat(main).containsText("All 3 nodes are up");
    browser.check(page, "encrypted");
    page.navigate(base + "/#/backups");
    assertThat(page.getByRole(AriaRole.ALERT))
        .containsText("This token cannot read the state of backups.");
    browser.check(page, "backups-refused");
  }

  @Test
  @Order(2)
  void onlyAnAdminIsOfferedToChangeQuotas() {
    Page page = browser.ignoringCertificates().open(base, Viewport.DESKTOP_LIGHT);
    Locator dialog = page.getByRole(AriaRole.DIALOG);
    Locator quotas = page.locator("section:has(#quotas-title)");
    page.navigate(base + "/#/data");
    signIn(page, admin);
    click(page, "Add a quota");
    click(page, "Set quota");
    assertThat(dialog.getByRole(AriaRole.ALERT)).containsText("Write bucket=NAME");
    dialog.getByLabel("Scope").fill("bucket=barn");
    dialog.getByLabel("Limit").fill("99999999999TiB");
    click(page, "Set quota");
    assertThat(dialog.getByRole(AriaRole.ALERT)).containsText("less than 8192TiB");
    browser.check(page, "quota-form");
    dialog.getByLabel("Limit").fill("1025MiB");
    click(page, "Set quota");
    click(page, "Change bucket=barn");
    assertThat(dialog.getByLabel("Limit")).hasValue("1025MiB");
    dialog.getByLabel("Limit").fill("1KiB");
    click(page, "Set quota");
    assertThat(quotas).containsText("refused");
    assertThat(quotas.getByLabel("Change bucket=barn")).isFocused();
    browser.check(page, "quotas");
    page.navigate(base + "/#/");
    assertThat(page.locator(".findings code")).hasText("aitta quota");
    browser.check(page, "quota-alert");

    click(page, "Sign out");
    page.navigate(base + "/#/data");
    signIn(page, reader);
    assertThat(quotas).containsText("bucket=barn");
    assertThat(quotas.getByRole(AriaRole.BUTTON)).hasCount(0);

    page = browser.open(base, Viewport.PHONE_DARK);
    page.navigate(base + "/#/data");
    signIn(page, admin);
    click(page, "Remove bucket=barn");
    click(page, "Cancel");
    browser.check(page, "quotas-phone");
    click(page, "Remove bucket=barn");
    click(page, "Remove quota");
    assertThat(page.locator("main")).containsText("No quota applies");

    String unmeasured =
        """
        {"quotas":[{"scope":"prefix=a-","limitBytes":9,"usedBytes":0,"reached":false,"staleRanges":%d}]}
        """
            .formatted(RANGES);
    page.route(
        "**/v1/cluster/quotas",
        route -> route.fulfill(new Route.FulfillOptions().setBody(unmeasured)));
    assertThat(page.locator(".quotas")).containsText("being measured");
  }

  @Test
  @Order(3)
  void lateRefusalOfAnEarlierRequestDoesNotUndoASignIn() {
    Page page = browser.ignoringCertificates().open(base, Viewport.DESKTOP_LIGHT);
    page.navigate(base + "/#/data/barn");
    signIn(page, reader);
    assertThat(page.locator("main")).containsText("k17");

    // The request leaves without a token, and its response arrives once there is one.
    Object status =
        page.evaluate(
            """
            async (token) => {
              const { ask, keepToken } = await import('/console/api.js');
              keepToken(null);
              const request = ask('/v1/cluster');
              keepToken(token);
              return request.catch((error) => error.status);
            }
            """,
            reader);

    assertThat(status).isEqualTo(401);
    assertThat(page.locator("form.sign-in").count()).as("sign-in forms").isZero();
  }

  @Test
  @Order(4)
  void onlyAnAdminCanDecommissionANode() {
    Page page = browser.ignoringCertificates().open(base, Viewport.DESKTOP_LIGHT);
    page.navigate(base + "/");
    signIn(page, reader);
    click(page, "Let n3 leave");
    Locator dialog = page.getByRole(AriaRole.DIALOG);
    assertThat(dialog.getByRole(AriaRole.ALERT)).isVisible();
    assertThat(dialog.locator("button.danger")).isDisabled();
    page.keyboard().press("Escape");

    page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName("Sign out")).click();
    signIn(page, admin);
    click(page, "Let n3 leave");
    assertThat(dialog).containsText("would move");
    dialog.locator("button.danger").click();
    assertThat(dialog).hasCount(0);

    assertThat(nodes.cluster.node(2).awaitExit()).as("exit code").isZero();
    assertThat(page.locator("main")).containsText("All 2 nodes are up");
    browser.expectNoViolations();
    try (AittaClient client = nodes.client(admin)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.get(Key.of("barn", "k" + i)).values())
            .containsExactly(Value.text("sacks " + i));
      }
    }
  }

  private static String token(String id, String grant) {
    CommandLineRun aitta = new CommandLineRun();
    String file = folder.resolve("tokens").toString();
    assertThat(aitta.run("token", id, grant, "--file", file)).as(aitta.err()).isZero();
    return aitta.out().strip();
  }

  private static void signIn(Page page, String token) {
    page.getByLabel("Token").fill(token);
    page.keyboard().press("Enter");
  }

  private static void click(Page page, String button) {
    page.getByRole(AriaRole.BUTTON, new Page.GetByRoleOptions().setName(button).setExact(true))
        .click();
  }
}

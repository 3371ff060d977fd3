package aitta.multijvm;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.options.AriaRole;

/**
 * Visits all pages and dialogs of the console using only Tab, Enter, Escape and the arrow keys, and
 * checks each of them for accessibility.
 */
final class ConsoleKeyboardTour {
  private static final int MAX_TAB_STOPS = 300;

  private final ConsoleBrowser browser;
  private final Page page;
  private final String look;

  /**
   * Creates a tour that starts on the cluster page.
   *
   * @param page shows a three-node cluster whose only bucket has three keys; the second key has one
   *     value, and the third has siblings
   * @param look suffix for the names of the screenshots
   */
  ConsoleKeyboardTour(ConsoleBrowser browser, Page page, String look) {
    this.browser = browser;
    this.page = page;
    this.look = look;
  }

  void walk() {
    cluster();
    enter(page.locator("[data-view=traffic]"));
    arriveAt("Traffic");
    tabTo(page.getByLabel("Plots of"));
    check("traffic");
    enter(page.locator("[data-view=backups]"));
    arriveAt("Backups");
    assertThat(page.locator(".findings")).containsText("Continuous backup is off");
    assertThat(page.locator("main")).containsText("The nodes have no one-time backups.");
    check("no-backups");
    enter(page.locator("[data-view=data]"));
    arriveAt("Data");
    assertThat(page.locator(".rows")).containsText("2 versions");
    check("buckets");
    enter(page.locator("a[data-item]").first());
    keys();
    object();
    siblings();
  }

  private void cluster() {
    press("Tab");
    assertThat(page.getByText("Skip to content")).isFocused();
    press("Enter");
    assertThat(page.locator("main")).isFocused();
    enter(button("n2"));
    assertThat(page.locator(".picked")).hasCount(1);
    tabTo(page.getByLabel("Range", new Page.GetByLabelOptions().setExact(true)));
    page.keyboard().type("7");
    assertThat(page.locator(".range")).containsText("Epoch of the owners");
    enter(page.getByText("All ranges as a table"));
    assertThat(page.locator(".all-ranges tbody tr")).hasCount(16);
    check("cluster");
  }

  private void keys() {
    Locator items = page.locator("a[data-item]");
    assertThat(items).hasCount(3);
    enter(page.getByText("Properties of the bucket"));
    enter(button("Save properties"));
    assertThat(page.locator("#said")).containsText("Properties saved.");
    assertThat(button("Save properties")).isFocused();
    check("keys");
    tabTo(items.first());
    press("ArrowDown");
    assertThat(items.nth(1)).isFocused();
    press("Enter");
    arriveAt("cart");
  }

  private void object() {
    enter(page.getByText("What each owner holds"));
    assertThat(page.locator(".replicas tbody tr:has-text('owner')")).hasCount(3);
    check("object");
    enter(button("Delete"));
    assertThat(page.getByRole(AriaRole.DIALOG)).isVisible();
    check("delete");
    press("Escape");
    assertThat(button("Delete")).isFocused();
    enter(button("Edit"));
    assertThat(page.locator("textarea")).isFocused();
    check("editor");
    enter(button("Cancel"));
    assertThat(button("Edit")).isFocused();
  }

  private void siblings() {
    enter(page.locator("[data-view=data]"));
    arriveAt("Data");
    enter(page.locator(".rows a"));
    arriveAt("oats");
    assertThat(page.locator(".sibling")).hasCount(2);
    enter(button("Write a merge"));
    assertThat(page.locator("textarea")).isFocused();
    check("siblings");
  }

  private Locator button(String name) {
    return page.getByRole(
        AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
  }

  private void check(String what) {
    assertThat(page.locator("main .loading, main [aria-busy='true']")).hasCount(0);
    browser.check(page, what + "-" + look);
  }

  private void arriveAt(String heading) {
    assertThat(page.locator("h1")).hasText(heading);
    assertThat(page.locator("h1")).isFocused();
  }

  private void press(String key) {
    page.keyboard().press(key);
  }

  private void enter(Locator wanted) {
    tabTo(wanted);
    press("Enter");
  }

  private void tabTo(Locator wanted) {
    for (int stop = 0; stop < MAX_TAB_STOPS; stop++) {
      press("Tab");
      if ((boolean) wanted.evaluate("element => element === document.activeElement")) {
        return;
      }
    }
    fail("Tab does not lead to " + wanted);
  }
}

package aitta.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.CommandLineRun;
import aitta.client.ScriptedNode;
import aitta.client.ScriptedNode.ScriptedResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchCommandTest {
  private static final String RYE =
      "{\"key\":\"rye\",\"etag\":\"1-1\",\"lastModified\":\"2026-12-22T08:00:00Z\",\"size\":1,"
          + "\"value\":\"eA==\"}\n";
  private static final String OATS = "{\"key\":\"%24%28touch%20bad%29\",\"deleted\":true}\n";

  @TempDir Path folder;
  private final ScriptedNode node =
      ScriptedNode.answering(feed(cursorLine("c1") + RYE + "\n" + OATS + cursorLine("c2")));
  private final CommandLineRun aitta = new CommandLineRun(node.url());

  private static String cursorLine(String cursor) {
    return "{\"cursor\":\"" + cursor + "\"}\n";
  }

  private static ScriptedResponse feed(String lines) {
    return ScriptedResponse.of(200).with("Content-Type", "application/x-ndjson").body(lines);
  }

  /** Returns the change feed requests that the node received, omitting all other requests. */
  private List<String> feeds() {
    return node.lines().stream().filter(line -> line.contains("/changes")).toList();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  @Test
  void printsChangeEventsUnmodifiedByDefault() {
    assertThat(aitta.run("watch barn --once --prefix r%C3%B6 -e --values --part 1/4")).isZero();
    assertThat(aitta.out()).isEqualTo(RYE + OATS);
    assertThat(feeds())
        .containsExactly(
            "GET /v1/buckets/barn/changes?prefix=r%C3%B6&since=now&values=true&part=1%2F4");
    assertThat(aitta.run("watch barn --once --values -o table")).isZero();
    assertThat(aitta.out())
        .isEqualTo(
            "KEY           SIZE     MODIFIED              VALUE\n"
                + "rye           1        2026-12-22T08:00:00Z  x\n"
                + "$(touch bad)  deleted  -                     -\n");
  }

  @Test
  void resumesTheChangeFeedFromTheCursorSavedByThePreviousRun() throws IOException {
    Path cursorFile = folder.resolve("place");
    assertThat(aitta.run("watch barn --once --all --since " + cursorFile)).isZero();
    assertThat(cursorFile).hasContent("c2");
    assertThat(aitta.run("watch barn --once --all --since " + cursorFile)).isZero();
    assertThat(feeds())
        .containsExactly(
            "GET /v1/buckets/barn/changes?since=0", "GET /v1/buckets/barn/changes?since=c2");
    node.script(request -> ScriptedResponse.problem(410, "cursor-expired"));
    assertThat(aitta.run("watch barn --once --since " + cursorFile)).isEqualTo(1);
    assertThat(aitta.err()).contains(cursorFile.toString(), "--all").doesNotContain("since=0");
    assertThat(cursorFile).hasContent("c2");
  }

  @Test
  void execFlagPipesChangeEventsToTheUsersCommandWithoutShellExpansion() {
    Path seen = folder.resolve("seen");
    Path cursorFile = folder.resolve("place");
    String command = "cd " + folder + " && cat >> seen";
    assertThat(aitta.run("watch", "barn", "--once", "--exec", command)).isZero();
    assertThat(seen).hasContent(RYE + OATS);
    assertThat(folder.resolve("bad")).doesNotExist();
    assertThat(aitta.out()).isEmpty();
    assertThat(aitta.run("watch", "barn", "--once", "--exec", "true")).isZero();

    String failing = "grep -v deleted > /dev/null";
    assertThat(
            aitta.run(
                "watch", "barn", "--once", "--exec", failing, "--since", cursorFile.toString()))
        .isEqualTo(1);
    assertThat(aitta.err()).contains("failed at $(touch bad) with code 1");
    assertThat(cursorFile).hasContent("c1");
    assertThat(folder.toFile().list()).containsExactlyInAnyOrder("seen", "place");
  }
}

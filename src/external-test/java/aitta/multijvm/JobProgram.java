package aitta.multijvm;

import aitta.Installed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Job queue frameworks that store their jobs in Redis. Each job prints a line when it runs. */
enum JobProgram {
  SIDEKIQ(5, "ruby jobs.rb", "sidekiq -c 5 -r jobs.rb"),
  CELERY(
      1,
      "/usr/bin/python3 jobs.py",
      "/usr/bin/python3 -m celery --workdir . -A jobs worker -P threads -c 5 -l ERROR"),
  BULLMQ(0, "node jobs.mjs", "node jobs.mjs");

  static final int JOBS = 1000;

  private static final Path SCRIPTS =
      Path.of("src/external-test/resources/aitta/multijvm").toAbsolutePath();

  private final int fetching;
  private final String sender;
  private final String worker;

  JobProgram(int fetching, String sender, String worker) {

    this.fetching = fetching;
    this.sender = sender;
    this.worker = worker;
  }

  void requireInstalled() {
    switch (this) {
      case SIDEKIQ -> Installed.requireProgram("sidekiq", "ruby-sidekiq");
      case CELERY ->
          Installed.requireFile(
              Path.of("/usr/lib/python3/dist-packages/celery"), "celery python3-redis");
      case BULLMQ -> Installed.requireNpmPackage("bullmq");
    }
  }

  /**
   * Returns how many jobs a worker may lose when its connections break: the jobs it had just
   * fetched.
   */
  int mostLost() {
    return fetching;
  }

  /**
   * Returns whether a worker needs a restart to fetch jobs again after it has lost its connection.
   */
  boolean isToBeRestarted() {
    return this == CELERY; // See the Celery bug celery/celery#8030.
  }

  /** Returns the command that enqueues {@link #JOBS} jobs, some of them with a delay. */
  List<String> sender() {
    return command(sender + " " + JOBS);
  }

  /** Returns the command for a worker that runs jobs until it is stopped. */
  List<String> worker() {
    return command(worker);
  }

  private static List<String> command(String words) {
    return List.of(words.split(" ")).stream()
        .map(word -> Files.exists(SCRIPTS.resolve(word)) ? SCRIPTS.resolve(word).toString() : word)
        .toList();
  }
}

package aitta.server.persistence.journal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.setup.Setup;

/** Creates actor systems that use Aitta's journal with small segments. */
final class Journals {
  static final int SEGMENT_BYTES = 256 << 10;

  private Journals() {}

  static ActorSystem system(Path dir, Config more, Setup... setups) {
    Config config =
        ConfigFactory.parseString(
            """
            pekko.loglevel = WARNING
            pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
            pekko.persistence.journal.plugin = "aitta.journal"
            aitta.journal.dir = "%s"
            aitta.journal.segment-size = %d
            """
                .formatted(dir, SEGMENT_BYTES));
    BootstrapSetup bootstrap =
        BootstrapSetup.create(more.withFallback(config).withFallback(ConfigFactory.load()));
    return ActorSystem.create("journal", ActorSystemSetup.create(setups).withSetup(bootstrap));
  }
}

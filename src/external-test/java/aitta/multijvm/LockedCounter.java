package aitta.multijvm;

import aitta.cluster.TestCluster;
import aitta.cluster.Workers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.Lock;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/**
 * A process that increments a counter in a file until its input closes. It competes with other
 * processes for a Redis lock, whose waiters are woken through pub/sub.
 */
final class LockedCounter {
  /** The client libraries that provide the distributed lock. */
  enum Library {
    SPRING {
      @Override
      Lock lock(String host, int port, String name, long leaseMillis) {
        LettuceConnectionFactory redis = new LettuceConnectionFactory(host, port);
        redis.afterPropertiesSet();
        redis.start();
        RedisLockRegistry locks = new RedisLockRegistry(redis, name, leaseMillis);
        locks.setRedisLockType(RedisLockRegistry.RedisLockType.PUB_SUB_LOCK);
        return locks.obtain("counter");
      }
    },
    REDISSON {
      @Override
      Lock lock(String host, int port, String name, long leaseMillis) {
        Config config = new Config().setLockWatchdogTimeout(leaseMillis);
        config.useSingleServer().setAddress("redis://" + host + ":" + port);
        return Redisson.create(config).getLock(name);
      }
    };

    abstract Lock lock(String host, int port, String name, long leaseMillis);
  }

  static final String FREE = "free for ms: ";

  private LockedCounter() {}

  /**
   * Starts a counting process.
   *
   * @param folder holds the counter file; the folder's name is also the name of the lock
   * @param lease the time after which the lock expires unless its holder renews it
   */
  static LineProcess start(Library library, String host, int port, Path folder, Duration lease)
      throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(TestCluster.FAST_STARTUP_OPTIONS.split(" ")));
    command.addAll(List.of("-Xmx128m", "-cp", System.getProperty("java.class.path")));
    command.addAll(List.of(LockedCounter.class.getName(), library.name(), host, "" + port));
    command.addAll(List.of(folder.toString(), Long.toString(lease.toMillis())));
    return new LineProcess(Map.of(), command);
  }

  /**
   * Returns the wake-up delay for each increment: the ms from the release of the lock until this
   * process acquired it, or 0 if the process did not have to wait.
   */
  static List<Long> waits(LineProcess process) {
    return process.lines(FREE).stream()
        .map(line -> Long.parseLong(line.substring(FREE.length())))
        .toList();
  }

  public static void main(String[] arguments) throws Exception {
    Path folder = Path.of(arguments[3]);
    Lock lock =
        Library.valueOf(arguments[0])
            .lock(
                arguments[1],
                Integer.parseInt(arguments[2]),
                folder.getFileName().toString(),
                Long.parseLong(arguments[4]));
    AtomicBoolean isOver = new AtomicBoolean();
    Thread input =
        new Thread(() -> {
          new Scanner(System.in).hasNext();
          isOver.set(true);
        });
    input.setDaemon(true);
    input.start();
    while (!isOver.get()) {
      long wantedMillis = System.currentTimeMillis();
      if (tryTo(lock::lock)) {
        System.out.println(FREE + count(folder, wantedMillis));
        release(lock);
      }
      Workers.think();
    }
    System.exit(0);
  }

  /**
   * Releases the lock. Redisson's lock is reentrant and counts the library's own retries as
   * acquisitions. It also stays held if an unlock fails. This method therefore repeats the unlock
   * until the lock is really free.
   */
  private static void release(Lock lock) {
    if (lock instanceof RLock counted) {
      Runnable all =
          () -> {
            while (counted.isHeldByCurrentThread()) {
              counted.unlock();
            }
          };
      while (!tryTo(all)) {
        Workers.think();
      }
    } else {
      tryTo(lock::unlock);
    }
  }

  /** Runs the action and returns false if it failed, for example because a node was killed. */
  private static boolean tryTo(Runnable something) {
    try {
      something.run();
      return true;
    } catch (RuntimeException e) {
      System.err.println(e);
      return false;
    }
  }

  /**
   * Increments the counter. Returns how long the lock was free while this process waited, in ms.
   */
  private static long count(Path folder, long wantedMillis) throws IOException {
    // This fails if another process is in the critical section.
    Path inside = Files.createFile(folder.resolve("inside"));
    Path count = folder.resolve("count");
    Path left = folder.resolve("left");
    long leftMillis = Files.exists(left) ? Long.parseLong(Files.readString(left)) : 0;
    long free = leftMillis < wantedMillis ? 0 : System.currentTimeMillis() - leftMillis;
    int before = Files.exists(count) ? Integer.parseInt(Files.readString(count)) : 0;
    Files.writeString(count, "" + (before + 1));
    Files.delete(inside);
    Files.writeString(left, "" + System.currentTimeMillis());
    return free;
  }
}

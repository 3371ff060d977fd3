package aitta.server.persistence.journal;

import aitta.server.persistence.journal.segment.Disk;
import aitta.server.persistence.journal.segment.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A disk on which tests can inject failures, lack of space and stalled fsyncs. An fsync does not
 * reach the real disk, because no test could observe its effect.
 */
final class FaultyDisk implements Disk {
  private final Disk disk = new FileDisk();
  final AtomicInteger forces = new AtomicInteger();
  final AtomicLong writtenBytes = new AtomicLong();
  // Writes through the handles that are open fail once this is incremented.
  final AtomicInteger outages = new AtomicInteger();
  volatile IOException writeFailure;
  volatile IOException forceFailure;
  volatile IOException directoryFailure;
  volatile long usableBytes = Long.MAX_VALUE;
  // The disk calls that fail, numbered from 1. By default, no call fails.
  volatile Range failing = new Range(0, 0);
  final AtomicInteger calls = new AtomicInteger();
  // Each fsync takes one permit; unlimited unless a test drains them.
  final Semaphore permits = new Semaphore(Integer.MAX_VALUE);

  record Range(int from, int count) {
    boolean has(int call) {
      return call >= from && call < from + count;
    }
  }

  private void call() throws IOException {
    int number = calls.incrementAndGet();
    if (failing.has(number)) {
      throw new IOException("call " + number + " fails");
    }
  }

  @Override
  public Handle read(Path file) throws IOException {
    call();
    return disk.read(file);
  }

  @Override
  public Handle write(Path file) throws IOException {
    call();
    return new FaultyHandle(disk.write(file));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    call();
    disk.rename(from, to);
  }

  @Override
  public void delete(Path file) throws IOException {
    call();
    disk.delete(file);
  }

  @Override
  public void forceDirectory(Path dir) throws IOException {
    call();
    if (directoryFailure != null) {
      throw directoryFailure;
    }
  }

  @Override
  public long usableBytes(Path dir) throws IOException {
    call();
    return Math.min(usableBytes, disk.usableBytes(dir));
  }

  private final class FaultyHandle implements Handle {
    private final Handle file;
    private final int outagesAtOpen = outages.get();

    FaultyHandle(Handle file) {
      this.file = file;
    }

    @Override
    public int read(ByteBuffer to, long at) throws IOException {
      call();
      return file.read(to, at);
    }

    @Override
    public void write(ByteBuffer from, long at) throws IOException {
      call();
      if (writeFailure != null) {
        throw writeFailure;
      }
      if (outages.get() > outagesAtOpen) {
        throw new IOException("No space left on device");
      }
      writtenBytes.addAndGet(from.remaining());
      file.write(from, at);
    }

    @Override
    public void force() throws IOException {
      permits.acquireUninterruptibly();
      forces.incrementAndGet();
      call();
      if (forceFailure != null) {
        throw forceFailure;
      }
    }

    @Override
    public void truncate(long bytes) throws IOException {
      call();
      file.truncate(bytes);
    }

    @Override
    public long size() throws IOException {
      call();
      return file.size();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }
  }
}

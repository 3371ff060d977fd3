package aitta.cluster;

import aitta.Installed;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A small loop-mounted disk for one node. Tests can fill it, or freeze it so that writes block. */
public final class StallableDisk implements AutoCloseable {
  private static final long SIZE = 400L << 20; // The image file is sparse.

  private final Path home;
  private final Path mount;
  private boolean mounted;

  private StallableDisk(Path home) {
    this.home = home;
    this.mount = home.resolve("disk");
  }

  /** Creates and mounts the disk, which needs root. */
  public static StallableDisk make() {
    Installed.requireProgram("mkfs.ext4", "e2fsprogs");
    Installed.requireProgram("fsfreeze", "util-linux");
    try {
      StallableDisk disk = new StallableDisk(Files.createTempDirectory("aitta-disk-"));
      ChildProcesses.onShutdown(disk::close);
      Path image = disk.home.resolve("image");
      Files.createDirectory(disk.mount);
      try (RandomAccessFile file = new RandomAccessFile(image.toFile(), "rw")) {
        file.setLength(SIZE);
      }
      try {
        ChildProcesses.run(List.of("mkfs.ext4", "-q", "-F", image.toString()));
        ChildProcesses.run(List.of("mount", "-o", "loop", image.toString(), disk.mount.toString()));
        disk.mounted = true;
        disk.stall();
        disk.resume();
      } catch (IOException | UncheckedIOException e) {
        disk.close();
        throw new IllegalStateException(
            "Cannot mount and freeze a disk image. Run this test as root on Linux with loop devices.",
            e);
      }
      return disk;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public Path folder() {
    return mount.resolve("data");
  }

  public void stall() {
    run("fsfreeze", "--freeze", mount.toString());
  }

  public void resume() {
    run("fsfreeze", "--unfreeze", mount.toString());
  }

  /** Fills the disk until only {@code freeBytes} remain. */
  public void fill(long freeBytes) {
    try {
      long free = Files.getFileStore(mount).getUsableSpace();
      String size = Long.toString(filler().toFile().length() + Math.max(0, free - freeBytes));
      ChildProcesses.run(List.of("fallocate", "--length", size, filler().toString()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public void empty() {
    try {
      Files.deleteIfExists(filler());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path filler() {
    return mount.resolve("filler");
  }

  /** Unmounts and deletes the disk. Stop the node first. This method is idempotent. */
  @Override
  public synchronized void close() {
    if (mounted) {
      mounted = false;
      try {
        ChildProcesses.run(List.of("umount", "--lazy", mount.toString()));
      } catch (IOException e) {
        System.out.println("a test's disk is left behind: " + e.getMessage());
      }
    }
    TestNode.deleteTree(home);
  }

  private static void run(String... command) {
    try {
      ChildProcesses.run(List.of(command));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

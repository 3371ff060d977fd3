// A library for LD_PRELOAD that delays each fsync by as many milliseconds as the file $FSYNC_DELAY_FILE has bytes.
// Truncating the file also ends the delays that are in progress.
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static void delay(void) {
  const char *path = getenv("FSYNC_DELAY_FILE");
  struct stat file;
  for (long millis = 0; path && stat(path, &file) == 0 && millis < file.st_size; millis += 50) {
    usleep(1000 * (file.st_size - millis < 50 ? file.st_size - millis : 50));
  }
}

int fsync(int fd) {
  delay();
  return syscall(SYS_fsync, fd);
}

int fdatasync(int fd) {
  delay();
  return syscall(SYS_fdatasync, fd);
}

// A library for LD_PRELOAD that fails each pread with EIO if its data contains the marker of BadSectors.java.
#define _GNU_SOURCE
#include <errno.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t pread(int file, void *data, size_t size, off_t offset) {
  ssize_t count = syscall(SYS_pread64, file, data, size, offset);
  if (count > 0 && memmem(data, count, "<BADSEC>", 8)) {
    errno = EIO;
    return -1;
  }
  return count;
}

ssize_t pread64(int file, void *data, size_t size, off64_t offset) {
  return pread(file, data, size, offset);
}

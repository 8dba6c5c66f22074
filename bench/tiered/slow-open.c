/*
 * Makes the remote directory of both brokers equally slow, through LD_PRELOAD: while the file that
 * SLOW_TIER_FLAG names exists, opening a remote segment for reading takes 200 ms.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void delay(const char *path, int flags) {
  if ((flags & O_ACCMODE) != O_RDONLY || !strstr(path, "/kafka-tiered-storage/")) return;
  const char *flag = getenv("SLOW_TIER_FLAG");
  if (flag && !strcmp(path + strlen(path) - 4, ".log") && access(flag, F_OK) == 0) usleep(200000);
}

#define SLOW(name)                                      \
  int name(const char *path, int flags, ...) {          \
    static int (*real)(const char *, int, ...);         \
    if (!real) real = dlsym(RTLD_NEXT, #name);          \
    va_list rest;                                       \
    va_start(rest, flags);                              \
    int mode = va_arg(rest, int);                       \
    va_end(rest);                                       \
    delay(path, flags);                                 \
    return real(path, flags, mode);                     \
  }

SLOW(open)
SLOW(open64)

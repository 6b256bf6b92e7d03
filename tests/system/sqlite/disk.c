// A disk that a test controls, for LD_PRELOAD. It covers the files in the folder $DISK/data, and obeys these names in $DISK:
//
//   flushes   gets a byte for each flush
//   flushed   if this folder exists, it has what a power cut would leave: each file as it was at its last flush
//   full      while this exists, no file can grow
//   quota     if this exists too, it is the user's quota that is full
//   index     if this exists too, only the log's index cannot grow
//   stop-PID  that process removes this in its next flush, and stops itself there
#define _GNU_SOURCE
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

// A flush takes this long on every machine.
#define FLUSH_MICROSECONDS 3000
#define CHUNK 65536

static char *place(char *path, const char *name, const char *rest) {
    snprintf(path, PATH_MAX, "%s/%s%s", getenv("DISK"), name, rest);
    return path;
}

static int exists(const char *name, const char *rest) {
    char path[PATH_MAX];
    return access(place(path, name, rest), F_OK) == 0;
}

// The path of an open file after $DISK/data: "/app.db", or "" for the folder. NULL if it is elsewhere.
static const char *covered(int file, char *path) {
    char link[64], data[PATH_MAX];
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    ssize_t length = readlink(link, path, PATH_MAX - 1);
    path[length < 0 ? 0 : length] = 0;
    size_t prefix = strlen(place(data, "data", ""));
    return strncmp(path, data, prefix) == 0 ? path + prefix : NULL;
}

// It reads by the caller's descriptor, because closing another one would end the locks of the process.
// It writes in place, so a kill leaves a part of the flush, as a power cut does.
static void keep_content(int file, const char *name) {
    char path[PATH_MAX], now[CHUNK], before[CHUNK];
    int copy = open(place(path, "flushed", name), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
    off_t at = 0;
    ssize_t length;
    while ((length = pread(file, now, CHUNK, at)) > 0) {
        int is_same = pread(copy, before, length, at) == length && memcmp(now, before, length) == 0;
        if (!is_same && syscall(SYS_pwrite64, copy, now, length, at) != length) abort();
        at += length;
    }
    if (length < 0 || syscall(SYS_ftruncate, copy, at) != 0) abort();
    close(copy);
}

// A deleted file is gone for good only when its folder is flushed.
static void keep_deletions(void) {
    char path[PATH_MAX];
    DIR *folder = opendir(place(path, "flushed", ""));
    for (struct dirent *entry; (entry = readdir(folder));) {
        if (!exists("data/", entry->d_name)) unlinkat(dirfd(folder), entry->d_name, 0);
    }
    closedir(folder);
}

static void count_flush(void) {
    char path[PATH_MAX];
    int counter = open(place(path, "flushes", ""), O_WRONLY | O_APPEND | O_CLOEXEC);
    if (write(counter, ".", 1) != 1) abort();
    close(counter);
}

static void stop_if_asked(void) {
    char path[PATH_MAX], process[16];
    snprintf(process, sizeof process, "%d", getpid());
    if (unlink(place(path, "stop-", process)) == 0) raise(SIGSTOP);
}

int fsync(int file) {
    char path[PATH_MAX];
    const char *name = covered(file, path);
    if (!name) return syscall(SYS_fsync, file);
    count_flush();
    stop_if_asked();
    usleep(FLUSH_MICROSECONDS);
    if (!exists("flushed", "")) return 0;
    if (*name) {
        keep_content(file, name);
    } else {
        keep_deletions();
    }
    return 0;
}

int fdatasync(int file) { return fsync(file); }

static int lacks_room(int file, off64_t end) {
    char path[PATH_MAX];
    struct stat found;
    if (!exists("full", "") || !covered(file, path)) return 0;
    if (exists("index", "") && !strstr(strrchr(path, '/'), "-shm")) return 0;
    if (fstat(file, &found) != 0 || end <= found.st_size) return 0;
    errno = exists("quota", "") ? EDQUOT : ENOSPC;
    return 1;
}

ssize_t pwrite64(int file, const void *bytes, size_t length, off64_t at) {
    return lacks_room(file, at + length) ? -1 : syscall(SYS_pwrite64, file, bytes, length, at);
}

ssize_t pwrite(int file, const void *bytes, size_t length, off_t at) { return pwrite64(file, bytes, length, at); }

int ftruncate64(int file, off64_t length) {
    return lacks_room(file, length) ? -1 : syscall(SYS_ftruncate, file, length);
}

int ftruncate(int file, off_t length) { return ftruncate64(file, length); }

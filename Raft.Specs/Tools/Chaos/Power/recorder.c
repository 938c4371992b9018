// Preloaded into the process of `./raft chaos --power-failures`, on Linux. It records each change of the files below a
// folder in memory, and can make calls fail. Recorder.cs controls it and reads the events.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { TAPES = 16, DESCRIPTORS = 1 << 16, SYNC_MICROSECONDS = 1000 };
enum { OPEN, WRITE, RESIZE, SYNC, FAILED_SYNC, FOLDER, DELETE, RENAME, LINK };      // ChangeKind
enum { NO_FAULT, SYNC_FAULT, WRITE_FAULT, FULL_DISK };                              // DiskFault

static struct tape {
    char *root, *bytes;
    size_t length, capacity;
    int events, fault, spared, left, struck;
    char victim[64];
} tapes[TAPES];

static struct { struct tape *tape; char *path; } files[DESCRIPTORS];

// Held during each recorded call, so that the events have the order of the calls.
static pthread_mutex_t gate = PTHREAD_MUTEX_INITIALIZER;

static long leave(long result) {
    int error = errno;
    pthread_mutex_unlock(&gate);
    errno = error;
    return result;
}

static long refuse(int error) {
    errno = error;
    return leave(-1);
}

// These two return a tape with the gate held, or NULL.
static struct tape *enter_path(const char *path) {
    pthread_mutex_lock(&gate);
    for (struct tape *tape = tapes; tape < tapes + TAPES; tape++)
        if (tape->root && !strncmp(path, tape->root, strlen(tape->root)) && strchr("/", path[strlen(tape->root)]))
            return tape;
    leave(0);
    return NULL;
}

static struct tape *enter_file(int file) {
    if (file < 0 || file >= DESCRIPTORS || !files[file].tape)
        return NULL;
    pthread_mutex_lock(&gate);
    if (files[file].tape)
        return files[file].tape;
    leave(0);
    return NULL;
}

static void append(struct tape *tape, const void *bytes, size_t length) {
    if (tape->length + length > tape->capacity
        && !(tape->bytes = realloc(tape->bytes, tape->capacity = 2 * (tape->length + length))))
        abort();
    memcpy(tape->bytes + tape->length, bytes, length);
    tape->length += length;
}

static void record(struct tape *tape, int kind, int file, int64_t number, const void *bytes, size_t length) {
    int64_t head[] = { kind, file, number, length };
    append(tape, head, sizeof head);
    append(tape, bytes, length);
    tape->events++;
}

static void record_names(struct tape *tape, int kind, int file, int64_t number, const char *path, const char *other) {
    char names[2 * 4096];
    char *end = stpcpy(names, path + strlen(tape->root));
    if (other)
        end = stpcpy(stpcpy(end, "\n"), other + strlen(tape->root));
    record(tape, kind, file, number, names, end - names);
}

static int strikes(struct tape *tape, int fault, const char *path) {
    if (tape->fault != fault || !tape->left || !strstr(path + strlen(tape->root), tape->victim) || tape->spared-- > 0)
        return 0;
    tape->left--;
    tape->struck++;
    return 1;
}

static void forget(int file) {
    free(files[file].path);
    files[file].path = NULL;
    files[file].tape = NULL;
}

int open(const char *path, int flags, ...) {
    va_list rest;
    va_start(rest, flags);
    int mode = va_arg(rest, int);
    va_end(rest);
    struct tape *tape = enter_path(path);
    if (tape && (flags & O_CREAT) && access(path, F_OK) && strikes(tape, FULL_DISK, path))
        return refuse(ENOSPC);
    int file = syscall(SYS_openat, AT_FDCWD, path, flags, mode);
    if (!tape)
        return file;
    if (file >= DESCRIPTORS)
        abort();
    if (file >= 0) {
        files[file].path = strdup(path);
        files[file].tape = tape;
        record_names(tape, OPEN, file, 0, path, NULL);
        if (flags & O_TRUNC)
            record(tape, RESIZE, file, 0, "", 0);
    }
    return leave(file);
}

int close(int file) {
    if (enter_file(file)) {
        forget(file);
        leave(0);
    }
    return syscall(SYS_close, file);
}

ssize_t pwrite(int file, const void *bytes, size_t length, off_t offset) {
    struct tape *tape = enter_file(file);
    if (tape && strikes(tape, WRITE_FAULT, files[file].path))
        return refuse(EIO);
    if (tape && strikes(tape, FULL_DISK, files[file].path))
        return refuse(ENOSPC);
    ssize_t written = syscall(SYS_pwrite64, file, bytes, length, offset);
    if (tape && written > 0)
        record(tape, WRITE, file, offset, bytes, written);
    return tape ? leave(written) : written;
}

ssize_t write(int file, const void *bytes, size_t length) {
    if (!enter_file(file))
        return syscall(SYS_write, file, bytes, length);
    leave(0);
    ssize_t written = pwrite(file, bytes, length, lseek(file, 0, SEEK_CUR));
    if (written > 0)
        lseek(file, written, SEEK_CUR);
    return written;
}

int ftruncate(int file, off_t length) {
    struct tape *tape = enter_file(file);
    int result = syscall(SYS_ftruncate, file, length);
    if (tape && !result)
        record(tape, RESIZE, file, length, "", 0);
    return tape ? leave(result) : result;
}

// It covers only the events before its beginning. It takes time, so that a response that does not wait comes first.
int fsync(int file) {
    struct tape *tape = enter_file(file);
    if (!tape)
        return syscall(SYS_fsync, file);
    int begun = tape->events;
    leave(0);
    usleep(SYNC_MICROSECONDS);
    if (!enter_file(file))
        return 0;
    int fails = strikes(tape, SYNC_FAULT, files[file].path);
    record(tape, fails ? FAILED_SYNC : SYNC, file, begun, "", 0);
    return fails ? refuse(EIO) : leave(0);
}

static int changed(struct tape *tape, int kind, const char *path, const char *other, int result) {
    if (tape && !result)
        record_names(tape, kind, 0, 0, path, other);
    return tape ? leave(result) : result;
}

int mkdir(const char *path, mode_t mode) {
    struct tape *tape = enter_path(path);
    if (tape && access(path, F_OK) && strikes(tape, FULL_DISK, path))
        return refuse(ENOSPC);
    return changed(tape, FOLDER, path, NULL, mkdirat(AT_FDCWD, path, mode));
}

int rmdir(const char *path) {
    struct tape *tape = enter_path(path);
    return changed(tape, DELETE, path, NULL, unlinkat(AT_FDCWD, path, AT_REMOVEDIR));
}

int unlink(const char *path) {
    struct tape *tape = enter_path(path);
    return changed(tape, DELETE, path, NULL, unlinkat(AT_FDCWD, path, 0));
}

int rename(const char *from, const char *to) {
    struct tape *tape = enter_path(from);
    return changed(tape, RENAME, from, to, renameat(AT_FDCWD, from, AT_FDCWD, to));
}

int link(const char *from, const char *to) {
    struct tape *tape = enter_path(from);
    return changed(tape, LINK, from, to, linkat(AT_FDCWD, from, AT_FDCWD, to, 0));
}

int open64(const char *, int, ...) __attribute__((alias("open")));
ssize_t pwrite64(int, const void *, size_t, off64_t) __attribute__((alias("pwrite")));
int ftruncate64(int, off64_t) __attribute__((alias("ftruncate")));
int fdatasync(int) __attribute__((alias("fsync")));

// The functions for Recorder.cs

// Returns the number of a free tape, or -1.
int recorder_start(const char *root) {
    pthread_mutex_lock(&gate);
    for (int number = 0; number < TAPES; number++)
        if (!tapes[number].root) {
            tapes[number] = (struct tape){ .root = strdup(root) };
            return leave(number);
        }
    return leave(-1);
}

int recorder_events(int number) {
    pthread_mutex_lock(&gate);
    return leave(tapes[number].events);
}

// Returns the number of calls that the last fault has struck.
int recorder_fail(int number, int fault, const char *victim, int spared, int count) {
    pthread_mutex_lock(&gate);
    struct tape *tape = tapes + number;
    int struck = tape->struck;
    tape->fault = fault, tape->spared = spared, tape->left = count, tape->struck = 0;
    strncpy(tape->victim, victim, sizeof tape->victim - 1);
    return leave(struck);
}

// The caller frees the events.
char *recorder_stop(int number, size_t *length) {
    pthread_mutex_lock(&gate);
    struct tape *tape = tapes + number;
    for (int file = 0; file < DESCRIPTORS; file++)
        if (files[file].tape == tape)
            forget(file);
    free(tape->root);
    tape->root = NULL;
    *length = tape->length;
    return (char *)leave((long)tape->bytes);
}

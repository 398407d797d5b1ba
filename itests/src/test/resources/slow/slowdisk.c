/* Makes the directory $SLOWDISK_DIR behave like a cloud volume, in a process that preloads this library. It never really syncs.
 *
 * The file $SLOWDISK_CONTROL holds `struct control`, which SlowMachines changes and reads while the process runs. 0 means no limit.
 * Writes go to the page cache at full speed. A sync sends the file's new bytes to the device, taking turns with other I/O, and then
 * waits for the latency. Reads do the same, unless the file was written or the block read within cache_s.
 * Each takes one I/O per 256 KiB, and at least one. It occupies the device for its bytes or for its I/Os, whichever takes longer.
 * Until stalled_until_ns, on CLOCK_MONOTONIC, writes and syncs wait. Writes to mapped files do not.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

struct control { int64_t latency_us, bytes_per_s, bytes_written, bytes_read, cache_s, iops, stalled_until_ns; };
enum { FDS = 1 << 20, BLOCK = 64 << 10, IO_BYTES = 256 << 10, CACHE_SLOTS = 1 << 20 };
/* A thread that wakes late may make up for this much. More would hide the time for which the broker leaves the device idle. */
static const int64_t SLACK_NS = 150000;

static volatile struct control *control;
static const char *dir;
static char slow[FDS];
static int64_t dirty[FDS], cached_until[CACHE_SLOTS], free_at;
static pthread_mutex_t device = PTHREAD_MUTEX_INITIALIZER;

#define REAL(name) static __typeof__(name) *real; if (!real) real = dlsym(RTLD_NEXT, #name)
#define ADD(place, n) __atomic_fetch_add(&(place), n, __ATOMIC_RELAXED)

__attribute__((constructor)) static void init(void) {
    int fd = open(getenv("SLOWDISK_CONTROL"), O_RDWR);
    dir = getenv("SLOWDISK_DIR");
    control = mmap(0, sizeof *control, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
    close(fd);
}

static int64_t now(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static void sleep_until(int64_t ns) {
    struct timespec t = {ns / 1000000000, ns % 1000000000};
    while (now() < ns) clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &t, 0);
}

static int is_slow(int fd) { return fd >= 0 && fd < FDS && slow[fd]; }

static int64_t first_block(int64_t bytes) { return bytes < BLOCK ? bytes : BLOCK; }

static void occupy_device(int64_t ns) {
    pthread_mutex_lock(&device);
    if (free_at < now() - SLACK_NS) free_at = now() - SLACK_NS;
    int64_t done = free_at += ns;
    pthread_mutex_unlock(&device);
    sleep_until(done);
}

static void transfer(int64_t bytes, volatile int64_t *counter) {
    int64_t rate = control->bytes_per_s, iops = control->iops, ios = 1 + (bytes - 1) / IO_BYTES;
    int64_t by_size = rate ? bytes * 1000000000 / rate : 0, by_count = iops ? ios * 1000000000 / iops : 0;
    if (by_count > by_size) occupy_device(by_count);
    else for (int64_t left = bytes; left > 0 && rate; left -= BLOCK) occupy_device(first_block(left) * 1000000000 / rate);
    sleep_until(now() + control->latency_us * 1000);
    ADD(*counter, bytes);
}

static void await_stall(int fd) {
    if (is_slow(fd)) sleep_until(control->stalled_until_ns);
}

static ssize_t after_write(int fd, ssize_t n) {
    if (n > 0 && is_slow(fd)) ADD(dirty[fd], n);
    return n;
}

static ssize_t after_read(int fd, int64_t at, ssize_t n) {
    struct stat file;
    if (n <= 0 || !is_slow(fd) || !control->cache_s) return n;
    if (fstat(fd, &file) || time(0) - file.st_mtime <= control->cache_s) return n;
    int64_t missing = 0;
    for (int64_t block = at / BLOCK; block * BLOCK < at + n; block++) {
        int64_t *until = &cached_until[(file.st_ino * 4099 + block) % CACHE_SLOTS];
        if (*until < now()) {
            missing += first_block(file.st_size - block * BLOCK);
            *until = now() + control->cache_s * 1000000000LL;
        }
    }
    if (missing > 0) transfer(missing, &control->bytes_read);
    return n;
}

static int slow_sync(int fd) {
    await_stall(fd);
    transfer(__atomic_exchange_n(&dirty[fd], 0, __ATOMIC_RELAXED), &control->bytes_written);
    return 0;
}

int open64(const char *path, int flags, ...) {
    REAL(open64);
    va_list rest;
    va_start(rest, flags);
    int fd = real(path, flags, va_arg(rest, int));
    va_end(rest);
    if (control && fd >= 0 && fd < FDS) {
        slow[fd] = !strncmp(path, dir, strlen(dir));
        dirty[fd] = 0;
    }
    return fd;
}

ssize_t sendfile64(int to, int fd, off64_t *at, size_t n) {
    REAL(sendfile64);
    int64_t from = at ? *at : 0;
    return after_read(fd, from, real(to, fd, at, n));
}

ssize_t sendfile(int to, int fd, off_t *at, size_t n) { return sendfile64(to, fd, at, n); }
ssize_t pread64(int fd, void *b, size_t n, off64_t at) { REAL(pread64); return after_read(fd, at, real(fd, b, n, at)); }
ssize_t write(int fd, const void *b, size_t n) { REAL(write); await_stall(fd); return after_write(fd, real(fd, b, n)); }
ssize_t writev(int fd, const struct iovec *v, int n) { REAL(writev); await_stall(fd); return after_write(fd, real(fd, v, n)); }
ssize_t pwrite64(int fd, const void *b, size_t n, off64_t at) { REAL(pwrite64); await_stall(fd); return after_write(fd, real(fd, b, n, at)); }
int fsync(int fd) { REAL(fsync); return is_slow(fd) ? slow_sync(fd) : real(fd); }
int fdatasync(int fd) { REAL(fdatasync); return is_slow(fd) ? slow_sync(fd) : real(fd); }
int close(int fd) { REAL(close); if (is_slow(fd)) slow[fd] = 0; return real(fd); }

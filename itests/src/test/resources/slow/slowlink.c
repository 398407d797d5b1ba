/* A TCP proxy that adds distance and a bandwidth limit in front of one port.
 *
 * The control file holds `struct control`, which SlowMachines changes while the proxy runs. 0 means no limit.
 * Each direction is delayed by half the round trip, which grows by rtt_us_from[N] for a source address that ends in N.
 * All connections share bytes_per_s towards the target, and one first-in
 * first-out queue of QUEUE_NS, like a router's. Not modelled: loss, TCP's window and slow start, and refused connections
 * (the proxy accepts, then closes).
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <time.h>
#include <unistd.h>

struct control { int64_t rtt_us, bytes_per_s, rtt_us_from[256]; };
enum { CHUNK = 64 << 10, MAX_HELD = 32 << 20, QUEUE_NS = 20000000 };
struct chunk { struct chunk *next; int64_t due; ssize_t size; char data[]; };
struct way { int from, to, inbound, source; int64_t held; struct chunk *head, *tail; pthread_mutex_t lock; pthread_cond_t changed; };

static volatile struct control *c;
static const char *host;
static int target;
static int64_t free_at;
static pthread_mutex_t wire = PTHREAD_MUTEX_INITIALIZER;

static int64_t now(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static void sleep_until(int64_t ns) {
    struct timespec t = {ns / 1000000000, ns % 1000000000};
    while (now() < ns) clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &t, 0);
}

static struct sockaddr_in address_of(int port) {
    return (struct sockaddr_in) {.sin_family = AF_INET, .sin_port = htons(port), .sin_addr = {inet_addr(host)}};
}

static void *receive(void *arg) {
    struct way *w = arg;
    char buffer[CHUNK];
    for (ssize_t n = 1; n > 0;) {
        n = read(w->from, buffer, CHUNK);
        if (n < 0) n = 0;
        int64_t sent = now(), rate = c->bytes_per_s;
        if (w->inbound) {
            pthread_mutex_lock(&wire);
            if (rate) sent = free_at = (free_at > sent ? free_at : sent) + n * 1000000000 / rate;
            pthread_mutex_unlock(&wire);
        }
        struct chunk *k = malloc(sizeof *k + n);
        *k = (struct chunk) {0, sent + (c->rtt_us + c->rtt_us_from[w->source]) * 500, n};
        memcpy(k->data, buffer, n);
        pthread_mutex_lock(&w->lock);
        while (w->held > MAX_HELD) pthread_cond_wait(&w->changed, &w->lock);
        *(w->head ? &w->tail->next : &w->head) = k;
        w->tail = k;
        w->held += n;
        pthread_cond_broadcast(&w->changed);
        pthread_mutex_unlock(&w->lock);
        sleep_until(sent - QUEUE_NS);
    }
    return 0;
}

static void *deliver(void *arg) {
    struct way *w = arg;
    for (ssize_t n = 1; n > 0;) {
        pthread_mutex_lock(&w->lock);
        while (!w->head) pthread_cond_wait(&w->changed, &w->lock);
        struct chunk *k = w->head;
        w->head = k->next;
        w->held -= n = k->size;
        pthread_cond_broadcast(&w->changed);
        pthread_mutex_unlock(&w->lock);
        sleep_until(k->due);
        if (n && send(w->to, k->data, n, MSG_NOSIGNAL) != n) shutdown(w->from, SHUT_RDWR);
        free(k);
    }
    shutdown(w->to, SHUT_RDWR);
    return 0;
}

static void *serve(void *arg) {
    int near = (intptr_t) arg, far = socket(AF_INET, SOCK_STREAM, 0), on = 1;
    struct sockaddr_in address = address_of(target);
    if (!connect(far, (void *) &address, sizeof address)) {
        setsockopt(near, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        setsockopt(far, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        getpeername(near, (void *) &address, &(socklen_t) {sizeof address});
        int source = ntohl(address.sin_addr.s_addr) & 255;
        struct way ways[] = {{near, far, 1, source}, {far, near, 0, source}};
        pthread_t threads[4];
        for (int i = 0; i < 4; i++) pthread_create(&threads[i], 0, i < 2 ? receive : deliver, &ways[i % 2]);
        for (int i = 0; i < 4; i++) pthread_join(threads[i], 0);
    }
    close(near);
    close(far);
    return 0;
}

int main(int count, char **args) {
    if (count != 5) return fputs("usage: slowlink ADDRESS LISTEN_PORT TARGET_PORT CONTROL_FILE\n", stderr), 2;
    host = args[1];
    target = atoi(args[3]);
    c = mmap(0, 4096, PROT_READ | PROT_WRITE, MAP_SHARED, open(args[4], O_RDWR), 0);
    int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1, small = 128 << 10;
    struct sockaddr_in address = address_of(atoi(args[2]));
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    /* Otherwise the kernel would add a queue of megabytes. */
    setsockopt(listener, SOL_SOCKET, SO_RCVBUF, &small, sizeof small);
    if (c == MAP_FAILED || bind(listener, (void *) &address, sizeof address) || listen(listener, 256)) return perror("slowlink"), 1;
    for (;;) {
        pthread_t thread;
        intptr_t accepted = accept(listener, 0, 0);
        if (accepted >= 0 && !pthread_create(&thread, 0, serve, (void *) accepted)) pthread_detach(thread);
    }
}

// Counts the allocations of a process that preloads it. The count is in the file that PONOS_ALLOCATIONS names.
// It counts only once that is above 0, because the shared counter slows the threads down.
#include <errno.h>
#include <fcntl.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>

void *__libc_malloc(size_t size);
void *__libc_calloc(size_t items, size_t size);
void *__libc_realloc(void *memory, size_t size);
void *__libc_memalign(size_t alignment, size_t size);

static uint64_t unshared;
static uint64_t *count = &unshared;

__attribute__((constructor)) static void share(void) {
    int file = open(getenv("PONOS_ALLOCATIONS"), O_RDWR);
    void *shared = mmap(NULL, sizeof *count, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
    if (shared != MAP_FAILED) count = shared;
}

static void *counted(void *memory) {
    if (*count > 0) __atomic_fetch_add(count, 1, __ATOMIC_RELAXED);
    return memory;
}

void *malloc(size_t size) { return counted(__libc_malloc(size)); }

void *calloc(size_t items, size_t size) { return counted(__libc_calloc(items, size)); }

void *realloc(void *memory, size_t size) { return counted(__libc_realloc(memory, size)); }

int posix_memalign(void **memory, size_t alignment, size_t size) {
    *memory = counted(__libc_memalign(alignment, size));
    return *memory ? 0 : ENOMEM;
}

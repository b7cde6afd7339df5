/* Windows has rand_s and no rand_r. */
#ifndef POSIX_STDLIB_H
#define POSIX_STDLIB_H

#include_next <stdlib.h>

#undef rand_r /* mingw's <pthread.h> has a macro of this name. */
static inline int rand_r(unsigned *seed)
{
    *seed = *seed * 1103515245u + 12345u;
    return (int)(*seed >> 16 & 0x7fff);
}

#endif

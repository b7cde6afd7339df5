/* A plug-in takes a lock in its constructor, and closes its client in its destructor. A call that hangs there ends this test by
 * its timeout. */
#include "check.h"

#ifdef _WIN32
#include <windows.h>
#define LOAD(program) ((void *)LoadLibraryA("plug_in.dll"))
#define SYMBOL(plug_in, name) ((void *)(uintptr_t)GetProcAddress(plug_in, name))
#define UNLOAD(plug_in) FreeLibrary(plug_in)
#else
#include <dlfcn.h>
#define LOAD(program) load_beside(program)
#define SYMBOL(plug_in, name) dlsym(plug_in, name)
#define UNLOAD(plug_in) dlclose(plug_in)

static void *load_beside(const char *program)
{
    char path[4096];
    snprintf(path, sizeof path, "%.*s/plug_in.so", (int)(strrchr(program, '/') - program), program);
    return dlopen(path, RTLD_NOW);
}
#endif

static void *load(const char *program)
{
    void *plug_in = LOAD(program);
    (void)program;
    if (plug_in == NULL) bail_out("the plug-in cannot be loaded");
    CHECK(*(etcd_status *)SYMBOL(plug_in, "plug_in_status") == ETCD_OK, "a constructor can take a lock");
    return plug_in;
}

int main(int count, char **arguments)
{
    (void)count;
    UNLOAD(load(arguments[0]));
    /* It gets the lock again, so the destructor has released it. This close has no timeout, and runs at the exit. */
    *(int64_t *)SYMBOL(load(arguments[0]), "plug_in_close_ms") = 0;
    return checks_done();
}

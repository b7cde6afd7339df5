/* Compiled, never run: the program contains Rust's name of the system that the C compiler builds for, flags included. */
#include <stdio.h> /* __GLIBC__ */

#if defined(__aarch64__) || defined(_M_ARM64)
#define PROCESSOR "aarch64"
#elif defined(__x86_64__) || defined(_M_X64)
#define PROCESSOR "x86_64"
#elif defined(__i386__) || defined(_M_IX86)
#define PROCESSOR "i686"
#else
#define PROCESSOR "?"
#endif

#if defined(__MINGW32__)
#define SYSTEM "pc-windows-gnu"
#elif defined(_MSC_VER)
#define SYSTEM "pc-windows-msvc"
#elif defined(__ENVIRONMENT_MAC_OS_X_VERSION_MIN_REQUIRED__)
#define SYSTEM "apple-darwin"
#elif !defined(__linux__) || defined(__ANDROID__) || defined(__UCLIBC__)
#define SYSTEM "?"
#elif defined(__GLIBC__)
#define SYSTEM "unknown-linux-gnu"
#else
#define SYSTEM "unknown-linux-musl" /* It has no macro. */
#endif

int main(void)
{
    return puts("\nrust-target=" PROCESSOR "-" SYSTEM "\n");
}

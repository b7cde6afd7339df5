/* Windows has gethostname with the sockets. */
#include_next <unistd.h>
#include <sys/socket.h>

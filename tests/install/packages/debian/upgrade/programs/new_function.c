/* Calls a function that 0.1.0 lacks. */
#include <etcd_client.h>

int main(void)
{
    return etcd_response_more_follow(NULL);
}

/* Uses the library in a Windows loop: when the queue's handle is signalled, this thread runs the callbacks. A GUI program
 * does the same with MsgWaitForMultipleObjects. */
#include "work.h"

#include <windows.h>

int main(void)
{
    work work;
    begin(&work, "/example/windows");
    HANDLE queue = etcd_queue_handle(work.queue);

    while (!is_done(&work)) {
        /* Add your application's handles to this wait. */
        if (WaitForMultipleObjects(1, &queue, FALSE, 60000) != WAIT_OBJECT_0) return EXIT_FAILURE;
        /* Runs the pending callbacks without waiting. */
        if (etcd_queue_poll(work.queue, 0, 0) < 0) return EXIT_FAILURE;
    }
    return end(&work);
}

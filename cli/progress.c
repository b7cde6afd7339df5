#define _POSIX_C_SOURCE 200809L

#include "progress.h"

#include "ctl/timing.h"
#include "output.h"

#include <inttypes.h>
#include <unistd.h>

static const double first_delay_seconds = 0.5, redraw_seconds = 0.1;

/* Guarded by the lock of stderr, so that the line never lands inside a message of another thread. */
static struct {
    const char *action; /* NULL = nothing is shown */
    const char *unit;   /* NULL = bytes */
    uint64_t done, total;
    double began_at, next_draw_at;
    int columns_drawn;
} progress;

static struct short_text amount_text(uint64_t amount)
{
    struct short_text count;

    if (!progress.unit) return size_text(amount);
    snprintf(count.text, sizeof count.text, "%" PRIu64, amount);
    return count;
}

static struct short_text time_left_text(double seconds)
{
    struct short_text left;

    if (seconds < 100) snprintf(left.text, sizeof left.text, ", %d s left", (int)seconds + 1);
    else if (seconds < 6000) snprintf(left.text, sizeof left.text, ", %.0f min left", seconds / 60);
    else snprintf(left.text, sizeof left.text, ", %.1f h left", seconds / 3600);
    return left;
}

/* A job in the background would write over the shell's prompt. */
static bool is_in_background(void)
{
    pid_t foreground = tcgetpgrp(STDERR_FILENO);
    return foreground > 0 && foreground != getpgrp();
}

static void draw(double elapsed)
{
    char line[256];
    double rate = (double)progress.done / elapsed;
    bool has_total = progress.total > 0 && progress.total >= progress.done;
    struct short_text done = amount_text(progress.done), total = amount_text(progress.total), speed = amount_text((uint64_t)rate);
    struct short_text left = {""}, share = {""};

    if (has_total && !progress.unit) snprintf(share.text, sizeof share.text, " (%.0f %%)", 100 * (double)progress.done / (double)progress.total);
    if (has_total && progress.done > 0) left = time_left_text((double)(progress.total - progress.done) / rate);
    int length = snprintf(line, sizeof line, "%s: %s%s%s%s%s%s, %s/s%s", progress.action, done.text, has_total ? " of " : "",
                          has_total ? total.text : "", progress.unit ? " " : "", progress.unit ? progress.unit : "", share.text,
                          speed.text, left.text);
    /* Spaces cover a longer line before it, and a line that wrapped could not be erased. */
    int room = (int)terminal_columns(stderr) - 1;
    if (length > progress.columns_drawn) progress.columns_drawn = length;
    if (progress.columns_drawn > room) progress.columns_drawn = room;
    fprintf(stderr, "\r%-*.*s", progress.columns_drawn, room, line);
}

void progress_begin(const char *action, const char *unit, uint64_t total)
{
    flockfile(stderr);
    progress_clear();
    progress.action = isatty(STDERR_FILENO) ? action : NULL;
    progress.unit = unit;
    progress.done = 0;
    progress.total = total;
    progress.began_at = now_seconds();
    progress.next_draw_at = progress.began_at + first_delay_seconds;
    funlockfile(stderr);
}

void progress_begin_bytes(const char *action, uint64_t total)
{
    progress_begin(action, NULL, total);
}

void progress_set_total(uint64_t total)
{
    flockfile(stderr);
    progress.total = total;
    funlockfile(stderr);
}

void progress_set(uint64_t done)
{
    double now = now_seconds();

    flockfile(stderr);
    progress.done = done;
    if (progress.action && now >= progress.next_draw_at) {
        progress.next_draw_at = now + redraw_seconds;
        if (!is_in_background()) draw(now - progress.began_at);
    }
    funlockfile(stderr);
}

void progress_add(uint64_t amount)
{
    flockfile(stderr);
    progress_set(progress.done + amount);
    funlockfile(stderr);
}

void progress_draw(void)
{
    flockfile(stderr);
    progress.next_draw_at = 0;
    progress_set(progress.done);
    funlockfile(stderr);
}

void progress_clear(void)
{
    flockfile(stderr);
    if (progress.columns_drawn > 0) fprintf(stderr, "\r%*s\r", progress.columns_drawn, "");
    progress.columns_drawn = 0;
    funlockfile(stderr);
}

void progress_end(void)
{
    flockfile(stderr);
    progress_clear();
    progress.action = NULL;
    funlockfile(stderr);
}

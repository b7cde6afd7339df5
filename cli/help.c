#include "help.h"

#include "output.h"

/* cli/tests/usage.sh compares this with docs/man/etcdc.1. It is split because C guarantees only 4095 characters per literal. */
static const char help_text[] =
    "usage: etcdc [OPTION...] COMMAND [ARGUMENT...]\n"
    "\n"
    "  get KEY           print the value and a newline   --quorum --print-value-only\n"
    "  set KEY VALUE     set it; VALUE - reads stdin     --ttl --prev-value --prev-index --create --update\n"
    "  mk DIRECTORY      make a directory                --ttl\n"
    "  rm KEY            delete a key or directory       --dir --recursive --prev-value --prev-index\n"
    "  ls [DIRECTORY]    list keys, one on a line        --recursive --tree --long --quorum\n"
    "  watch KEY         print changes until a signal    --recursive --after --count --print-value-only\n"
    "  members           list the members of the cluster\n"
    "  health            ask each member how it is\n"
    "  version           versions of library, server and cluster\n"
    "  ctl COMMAND...    the commands of etcdctl v3, with their own options and exit codes: etcdc ctl --help\n"
    "\n"
    "  --endpoints URLS  URLs with commas between (ETCD_ENDPOINTS; else http://127.0.0.1:2379)\n"
    "  --timeout SECONDS limit of the whole call, 5 unless given, 0 for none, or as in 500ms; watch has none unless given\n"
    "  --cacert FILE     trust these certificate authorities alone (PEM)\n"
    "  --cert FILE       client certificate (PEM)\n"
    "  --key FILE        its private key; without it, the one in --cert\n"
    "  --key-password TEXT  the password of an encrypted key (ETCD_KEY_PASSWORD, which ps does not show)\n"
    "  --user NAME       user (ETCD_USER); password from ETCD_PASSWORD, or asked for on the terminal\n"
    "  --v3-root PATH    on etcd v3, the keys below PATH alone, named from there; for rights that end at a prefix\n"
    "  --from-env        connect as a program does: ETCDCTL_* variables give what no option gives\n"
    "  --json            one JSON object on each line, errors on stderr too\n"
    "  -v, --verbose     the index of what was read or written; of several endpoints, why each failed; -vv: every attempt\n"
    "  -h, --help        this text\n"
    "  --version         the version of the library, without a cluster\n"
    "\n"
    "  --quorum          read through the majority: see all that was written before\n"
    "  --print-value-only  get: the value's bytes without a newline; watch: values alone, a newline after each\n"
    "  --ttl SECONDS     expire after whole seconds\n"
    "  --prev-value TEXT do it only if the value is TEXT\n"
    "  --prev-index N    do it only if the last change was at index N\n"
    "  --create          set only a key that does not exist\n"
    "  --update          set only a key that exists\n"
    "  --dir             rm: an empty directory\n"
    "  --recursive       everything below too\n"
    "  --tree            ls: as a tree, with everything below\n"
    "  --long            ls: with index, TTL and value\n"
    "  --after N         watch: begin with the first change after index N\n"
    "  --count N         watch: end after N changes\n"
    "\n"
    "Options may stand anywhere; after -- there are none, for values that begin with '-'; there - is a value too.\n"
    "SIGINT and SIGTERM end a watch. Where SIGINT is ignored, as in a script's background command, SIGTERM alone does.\n";

static const char exit_codes_text[] =
    "\n"
    "exit codes\n"
    "  0  done; watch: ended by SIGINT, SIGTERM or --count\n"
    "  1  no such key\n"
    "  2  wrong usage, or an argument that cannot be used; nothing was sent\n"
    "  3  the comparison failed, or the key exists already (--create)\n"
    "  4  no endpoint gave a usable answer\n"
    "  5  --timeout was over\n"
    "  6  not allowed: user, password or permission\n"
    "  7  etcd refused for another reason, such as a directory in place of a key\n"
    "  8  health: a member is not healthy\n"
    "  9  nobody knows whether the write happened: look before sending it again\n"
    " 10  anything else: an answer without sense, output that cannot be written, no memory\n"
    "141  the reader of the output went away (SIGPIPE), as with | head\n";

int print_help(void)
{
    fputs(help_text, stdout);
    fputs(exit_codes_text, stdout);
    return flush_output();
}

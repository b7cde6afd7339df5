# shellcheck shell=bash
# What the tests of this folder share. Sourcing it sets $repository, $version and $work, a folder that is removed at the end.

repository=$(cd "$(dirname "${BASH_SOURCE[0]}")/../../.." && pwd)
version=$("$repository/packaging/version")
work=$(mktemp -d "${TMPDIR:-/tmp}/etcd-packages.XXXXXX")
trap 'rm -rf "$work"' EXIT

fail() {
    echo "$0: $1" >&2
    exit 1
}

# fresh_root ARGUMENT...: see fresh-root. This folder is at /tests there.
fresh_root() {
    "$repository/tests/install/packages/fresh-root" --mount "$repository/tests/install/packages:/tests" "$@"
}

# make_clone FOLDER: a git repository with the source as it is now, on the branch main.
make_clone() {
    "$repository/packaging/source-files" "$1"
    git -C "$1" init --quiet --initial-branch=main
    git -C "$1" add --all
    git -C "$1" -c user.name=test -c user.email=test@example.org -c commit.gpgsign=false commit --quiet --message=Source
}

# unpack_release RELEASE SYSTEM: unpacks the tarball for SYSTEM, and prints where.
unpack_release() {
    local name=libetcd_client-$version-$2
    [ -d "$work/$name" ] || tar --extract --file="$1/$name.tar.gz" --directory="$work" || return
    echo "$work/$name"
}

# Prints the rows of the tables of commands in the pages on installing and packaging: the tool, a tab, the command.
readme_rows() {
    sed -n '/^| your tool/,/^$/p' "$repository"/docs/{guide/installing,packaging}.md |
        awk -F ' *[|] *' 'NF && $2 != "your tool" && $2 != "---" { print $2 "\t" $3 }'
}

# readme_command TOOL: prints the command in that row, with file:///clone as the URL.
# The row is noted in the file $README_ROWS_RUN, by which `run` finds rows without a test.
readme_command() {
    local cell
    cell=$(readme_rows | awk -F '\t' -v tool="$1" '$1 == tool { print $2 }')
    [ -n "$cell" ] || fail "no table of commands has a row for $1"
    echo "$1" >>"${README_ROWS_RUN:-/dev/null}"
    awk -F '`' '{ for (span = 2; span < NF; span += 2) print $span }' <<<"$cell" | sed 's|\bURL\b|file:///clone|'
}

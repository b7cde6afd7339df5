# shellcheck shell=bash
# The settings of a release, each with its default: docs/contributing/releasing.md. Source it at the top of the repository.

export GO_MODULE=${GO_MODULE:-example.org/etcd}
export RELEASE_URL=${RELEASE_URL:-https://example.org/libetcd_client/$(packaging/version)}
# Not the last commit's time, which the source tarball does not know.
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(date +%s --date="$(sed -n '/^ -- /{s/.*>  //p;q}' packaging/debian/changelog)")}
export LC_ALL=C.UTF-8 TZ=UTC

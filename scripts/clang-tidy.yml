# The checks of `scripts/lint clang-tidy`.
#
# Left out:
#   DeprecatedOrUnsafeBufferHandling  asks for the _s functions of C11's Annex K, which neither glibc nor musl has.
#   easily-swappable-parameters       the C API takes a key and a value side by side, and so does what wraps it.
#   cert-err33-c                      asks for a test of each fprintf, also of those that report a failure.
#   multi-level-implicit-pointer-...  the headers for etcd-cpp-apiv3 declare the C API with void *, so that they can stand beside etcd_client.h.
#   enum-size                         the enumerations of C++ have the types of the C API.
#   avoid-pragma-once                 every compiler that we support has it.
#   cert-dcl37-c, cert-dcl51-cpp      other names of bugprone-reserved-identifier, without its option below.
Checks: >
  clang-analyzer-*,
  bugprone-*,
  cert-*,
  performance-*,
  portability-*,
  -clang-analyzer-security.insecureAPI.DeprecatedOrUnsafeBufferHandling,
  -bugprone-easily-swappable-parameters,
  -bugprone-multi-level-implicit-pointer-conversion,
  -performance-enum-size,
  -portability-avoid-pragma-once,
  -cert-err33-c,
  -cert-dcl37-c,
  -cert-dcl51-cpp
WarningsAsErrors: '*'
# scripts/lint drops the findings in exempt headers.
HeaderFilterRegex: '.*'
CheckOptions:
  # A program has to define these to get the functions of POSIX.
  - key: bugprone-reserved-identifier.AllowedIdentifiers
    value: _POSIX_C_SOURCE;_XOPEN_SOURCE;_DEFAULT_SOURCE;_GNU_SOURCE
  # An exception that leaves main is how a test or an example fails.
  - key: bugprone-exception-escape.CheckMain
    value: false
  - key: bugprone-unused-return-value.AllowCastToVoid
    value: true

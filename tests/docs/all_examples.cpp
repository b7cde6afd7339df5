// For scripts/lint, which lints a file through the one that includes it. It then reads the library's header once, not for each example.
#include <etcd_client.hpp>

#include <cstdlib>
#include <iostream>
#include <sstream>

// NOLINTBEGIN(bugprone-suspicious-include)
namespace counter_example {
#include "../../docs/examples/counter/main.cpp"
}
namespace first_program_example {
#include "../../docs/examples/first-program/main.cpp"
}
namespace lock_example {
#include "../../docs/examples/lock/main.cpp"
}
namespace mirror_example {
#include "../../docs/examples/mirror/main.cpp"
}
namespace production_example {
#include "../../docs/examples/production/main.cpp"
}
namespace receipts_example {
#include "../../docs/examples/receipts/main.cpp"
}
namespace registration_example {
#include "../../docs/examples/registration/main.cpp"
}
namespace transaction_example {
#include "../../docs/examples/transaction/main.cpp"
}
namespace watch_example {
#include "../../docs/examples/watch/main.cpp"
}
// NOLINTEND(bugprone-suspicious-include)

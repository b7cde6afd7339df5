// Lists the tests, or runs the one that is named.
#include "harness.hpp"

int main(int count, char** arguments)
{
    if (count == 1) {
        for (const auto& test : tests()) std::cout << test.first << '\n';
        return 0;
    }
    const auto found = tests().find(arguments[1]);
    if (found == tests().end()) return 2;
    alarm(120);
    found->second();
    return 0;
}

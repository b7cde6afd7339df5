// Reads the jobs of benches/drivers/breadth, and times them.
#ifndef JOBS_HPP
#define JOBS_HPP

#include <cstdint>
#include <ctime>
#include <fstream>
#include <functional>
#include <iostream>
#include <map>
#include <sstream>
#include <string>

struct Job {
    std::string key;
    std::string value;
    std::size_t keys = 0;
    std::int64_t after = 0;

    std::string numbered_key(std::size_t number) const
    {
        const std::string digits = std::to_string(number);
        return key + std::string(6 - digits.size(), '0') + digits;
    }
};

/// Each returns the length of the values that it has read.
using Operations = std::map<std::string, std::function<std::size_t(const Job&)>>;

inline void serve(const Operations& operations)
{
    Job job;
    std::string name;
    std::string file;
    std::size_t repeats = 0;
    while (std::cin >> name >> job.key >> file >> job.keys >> job.after >> repeats) {
        std::ostringstream content;
        content << std::ifstream(file, std::ios::binary).rdbuf();
        job.value = content.str();
        const auto& run = operations.at(name);
        std::size_t length = 0;
        const std::clock_t start = std::clock();
        for (; repeats > 0; --repeats) length += run(job);
        std::cout << (std::clock() - start) * 1000000 / CLOCKS_PER_SEC << ' ' << length << '\n' << std::flush;
    }
}

#endif

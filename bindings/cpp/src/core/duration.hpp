/// Converts any std::chrono duration to milliseconds. Rounds away from 0, so that only 0 becomes 0, and clamps
/// durations that are too long for the C API.
class duration {
public:
    template <class Number, class Unit>
    duration(std::chrono::duration<Number, Unit> time) noexcept : milliseconds_(rounded(time))
    {
    }

    std::int64_t milliseconds() const noexcept { return milliseconds_; }

private:
    template <class Number, class Unit>
    static std::int64_t rounded(std::chrono::duration<Number, Unit> time) noexcept
    {
        // Seventy million years, which leaves a margin against overflow in any unit.
        constexpr auto most = std::int64_t{1} << 61;
        const auto about = std::chrono::duration<long double, std::milli>(time).count();
        if (!(about < static_cast<long double>(most))) return most;
        if (!(about > -static_cast<long double>(most))) return -most;
        const auto whole = std::chrono::duration_cast<std::chrono::duration<std::int64_t, std::milli>>(time);
        return whole.count() + (whole < time ? 1 : whole > time ? -1 : 0);
    }

    std::int64_t milliseconds_;
};

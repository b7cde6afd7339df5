// The calls on members.
#pragma once

#include "call.hpp"

#include <cstdlib>

namespace etcdv3 {
namespace detail {

/// Lower case and without leading zeros, as etcd writes ids. No locale changes it.
inline std::string hexadecimal(uint64_t number)
{
    std::string digits;
    do digits.insert(digits.begin(), "0123456789abcdef"[number % 16]);
    while ((number /= 16) != 0);
    return digits;
}

inline std::vector<std::string> strings_of(const etcd_strings* strings)
{
    std::vector<std::string> result;
    for (size_t index = 0; index < etcd_strings_len(strings); ++index) result.emplace_back(etcd_strings_get(strings, index));
    return result;
}

inline ResponseFields fields_of_members(const etcd_members* members)
{
    ResponseFields fields;
    for (size_t index = 0; index < etcd_members_len(members); ++index) {
        const etcd_member* const listed = etcd_members_get(members, index);
        Member member;
        member.set_id(std::strtoull(etcd_member_id(listed), nullptr, 16));
        member.set_name(etcd_member_name(listed));
        member.set_peerURLs(strings_of(etcd_member_peer_urls(listed)));
        member.set_clientURLs(strings_of(etcd_member_client_urls(listed)));
        member.set_learner(etcd_member_is_learner(listed));
        fields.members.push_back(std::move(member));
    }
    return fields;
}

inline etcd::Response run_list_member(const Call& call)
{
    Owned<etcd_members> members;
    const Failure failure = call.attempt(
        [&](etcd_error** error) { return etcd_members_list(call.client(), call.context(), Into<etcd_members>(members), error); });
    return call.respond(LISTMEMBER, failure, fields_of_members(members.get()));
}

inline etcd::Response run_add_member(const Call& call, const std::string& peer_urls, bool is_learner)
{
    Owned<etcd_members> added;
    const Failure failure = call.attempt([&](etcd_error** error) -> etcd_status {
        const Owned<etcd_strings> urls(etcd_strings_new());
        for (const std::string& url : addresses_in(peer_urls)) {
            if (const etcd_status status = etcd_strings_add(urls.get(), url.c_str())) return status;
        }
        return etcd_members_add_with_urls(call.client(), call.context(), urls.get(), is_learner, Into<etcd_members>(added), error);
    });
    return call.respond(ADDMEMBER, failure, fields_of_members(added.get()));
}

inline etcd::Response run_remove_member(const Call& call, uint64_t id)
{
    const Failure failure = call.attempt(
        [&](etcd_error** error) { return etcd_members_remove(call.client(), call.context(), hexadecimal(id).c_str(), error); });
    return call.respond(REMOVEMEMBER, failure);
}

} // namespace detail
} // namespace etcdv3

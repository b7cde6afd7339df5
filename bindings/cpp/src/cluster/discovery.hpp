// --- Discovery ---

/// Looks up endpoints in the SRV records of `domain`, using the system's name servers. Without a context, the timeout
/// is 5 seconds.
inline result<strings> discover_srv(std::string_view domain, std::string_view service_name = {},
                                    const context& context = etcd::context())
{
    const detail::text domain_text(domain, "domain: it holds a NUL, which cannot be passed on");
    const detail::text service_text(service_name, "service_name: it holds a NUL, which cannot be passed on");
    return detail::call<strings>(
        "etcd_discover_srv",
        [&](auto... out) { return etcd_discover_srv(context.get(), domain_text.c_str(), service_text.c_str(), out...); },
        domain_text, service_text);
}

/// Like discover_srv, but queries the given name servers, such as "127.0.0.1:5353".
inline result<strings> discover_srv_at(const strings& name_servers, std::string_view domain, std::string_view service_name = {},
                                       const context& context = etcd::context())
{
    const detail::text domain_text(domain, "domain: it holds a NUL, which cannot be passed on");
    const detail::text service_text(service_name, "service_name: it holds a NUL, which cannot be passed on");
    return detail::call<strings>(
        "etcd_discover_srv_at",
        [&](auto... out) {
            return etcd_discover_srv_at(context.get(), name_servers.get(), domain_text.c_str(), service_text.c_str(), out...);
        },
        name_servers, domain_text, service_text);
}

//! A member behind TLS.

use etcd_client::Config;
use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::{Authority, RawServer, TlsFront};
use rustls::ServerConfig;

use super::{Does, Member, Protocol};

pub(crate) struct TlsMember {
    pub(crate) front: TlsFront,
    /// It goes with its front.
    _member: Member,
}

impl TlsMember {
    pub(crate) fn endpoint(&self) -> String {
        self.front.endpoint()
    }
}

impl Protocol {
    /// Shows this certificate, and does the same with every call.
    pub(crate) fn tls_member(self, config: ServerConfig, does: Does) -> TlsMember {
        self.tls_member_that_ends(config, does, true)
    }

    /// The same, and says in TLS that a connection ends, or does not.
    pub(crate) fn tls_member_that_ends(self, config: ServerConfig, does: Does, says_goodbye: bool) -> TlsMember {
        let member = self.member(does);
        TlsMember { front: TlsFront::start(member.address(), self.over_tls(config), says_goodbye), _member: member }
    }

    /// An authority, and a member with its certificate.
    pub(crate) fn trusted_member(self, does: Does) -> (Authority, TlsMember) {
        let authority = Authority::new("tests");
        let member = self.tls_member(authority.server(&LOCAL_NAMES).server_config(None), does);
        (authority, member)
    }

    /// A server of TLS that says in the handshake that it speaks this protocol.
    pub(crate) fn over_tls(self, mut config: ServerConfig) -> ServerConfig {
        config.alpn_protocols = match self {
            Protocol::V2 => vec![b"http/1.1".to_vec()],
            Protocol::V3 => vec![b"h2".to_vec()],
        };
        config
    }

    /// A client that trusts this authority and no other.
    pub(crate) fn trusting(self, authority: &Authority, endpoints: &[String]) -> Config {
        self.config(&[]).endpoints(endpoints).set("ca_pem", authority.pem())
    }

    pub(crate) fn trusting_raw(self, authority: &Authority, server: &RawServer) -> Config {
        self.trusting(authority, &[server.https()])
    }
}

//! Debian's nginx and HAProxy in front of etcd members, configured as docs/guide/production.md shows.

use std::fs::{self, File};
use std::net::{Ipv4Addr, TcpStream};
use std::process::{Child, Command};

use crate::certificates::TlsFiles;
use crate::child_process;
use crate::laboratory::Laboratory;
use crate::ports::ReservedPort;
use crate::private_dir::PrivateDir;
use crate::waiting::wait_until;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ProxyKind {
    /// `grpc_pass`: each request goes to the next member.
    Nginx,
    /// `proxy_pass` with its defaults, for the v2 API: it buffers responses.
    NginxHttp1,
    /// `mode http` with `proto h2`: each request goes to the next member.
    HaproxyHttp2,
    /// `mode tcp`: each connection goes to the next member.
    HaproxyTcp,
}

/// What a proxy is started with.
#[derive(Clone, Debug)]
pub struct ReverseProxyBuilder {
    kind: ProxyKind,
    /// As `ADDRESS:PORT`.
    backends: Vec<String>,
    directives: String,
    global_directives: String,
    is_encrypted: bool,
}

/// One process that listens on a free port of 127.0.0.1 until it is dropped.
#[derive(Debug)]
pub struct ReverseProxy {
    endpoint: String,
    process: Child,
    _port: ReservedPort,
    dir: PrivateDir,
}

impl ReverseProxy {
    /// The backends are plain URLs such as `http://127.0.0.1:PORT`.
    pub fn builder(kind: ProxyKind, backends: &[String]) -> ReverseProxyBuilder {
        let address = |url: &String| url.strip_prefix("http://").expect("a backend without TLS").to_owned();
        let backends = backends.iter().map(address).collect();
        ReverseProxyBuilder {
            kind,
            backends,
            directives: String::new(),
            global_directives: String::new(),
            is_encrypted: false,
        }
    }

    pub fn endpoint(&self) -> String {
        self.endpoint.clone()
    }

    fn log(&self) -> String {
        fs::read_to_string(self.dir.path().join("log")).expect("the log of the proxy")
    }
}

impl Drop for ReverseProxy {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

impl ReverseProxyBuilder {
    /// More lines for nginx's `server` block or HAProxy's `listen` section.
    pub fn directives(mut self, lines: &str) -> Self {
        self.directives += &format!("{lines}\n");
        self
    }

    /// More lines for nginx's `http` block or HAProxy's `global` section.
    pub fn global_directives(mut self, lines: &str) -> Self {
        self.global_directives += &format!("{lines}\n");
        self
    }

    /// nginx serves its clients over TLS.
    pub fn tls(mut self, files: &TlsFiles) -> Self {
        assert_eq!(self.kind, ProxyKind::Nginx, "TLS is set up for nginx alone");
        let (certificate, key) = files.server_paths();
        self.is_encrypted = true;
        self.directives(&format!("ssl_certificate {certificate}; ssl_certificate_key {key};"))
    }

    pub fn start(self) -> ReverseProxy {
        self.launch(|_| {})
    }

    /// Starts it on the client's machine, so that the faults of the network are between it and the members.
    pub fn start_in(self, laboratory: &Laboratory) -> ReverseProxy {
        laboratory.in_client_namespace(|| self.launch(|command| laboratory.confine_to_client(command)))
    }

    fn launch(self, confine: impl FnOnce(&mut Command)) -> ReverseProxy {
        let (port, dir) = (ReservedPort::new(), PrivateDir::in_memory());
        let (program, arguments, config): (_, &[&str], _) = match self.kind {
            ProxyKind::Nginx | ProxyKind::NginxHttp1 => {
                ("nginx", &["-e", "stderr", "-p", ".", "-c"], self.nginx_config(port.port()))
            }
            ProxyKind::HaproxyHttp2 => {
                ("haproxy", &["-db", "-f"], self.haproxy_config(port.port(), "http", "proto h2"))
            }
            ProxyKind::HaproxyTcp => ("haproxy", &["-db", "-f"], self.haproxy_config(port.port(), "tcp", "")),
        };
        fs::write(dir.path().join("config"), config).expect("write the configuration");
        let log = File::create(dir.path().join("log")).expect("create the log");
        let mut command = Command::new(program);
        // Debian's PATH has /usr/sbin only for root.
        command.env("PATH", format!("{}:/usr/sbin", std::env::var("PATH").unwrap_or_default()));
        command.args(arguments).arg("config").current_dir(dir.path());
        command.stdout(log.try_clone().expect("share the log")).stderr(log);
        confine(&mut command);
        let process = child_process::spawn_for_life(command)
            .unwrap_or_else(|error| panic!("cannot run {program} ({error}); `make test-proxies` installs it"));
        let address = (Ipv4Addr::LOCALHOST, port.port());
        let endpoint = if self.is_encrypted { port.endpoint().replace("http:", "https:") } else { port.endpoint() };
        let mut proxy = ReverseProxy { endpoint, process, _port: port, dir };
        wait_until(&format!("{program} listens"), || {
            assert!(proxy.process.try_wait().expect("a child").is_none(), "{program} has ended: {}", proxy.log());
            TcpStream::connect(address).is_ok()
        });
        proxy
    }

    /// Without a master process, because its workers would outlive a SIGKILL. All its files are in its directory.
    fn nginx_config(&self, port: u16) -> String {
        let servers: String = self.backends.iter().map(|address| format!("server {address} max_fails=0;\n")).collect();
        let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"];
        let temporary = temporary.map(|module| format!("{module}_temp_path {module};\n")).concat();
        let (ssl, directives) = (if self.is_encrypted { "ssl" } else { "" }, &self.directives);
        let global_directives = &self.global_directives;
        let (protocol, pass) = match self.kind {
            ProxyKind::NginxHttp1 => ("", "proxy_pass http"),
            _ => ("http2", "grpc_pass grpc"),
        };
        format!(
            "daemon off;
            master_process off;
            pid pid;
            events {{ worker_connections 1000; }}
            http {{
                access_log off;
                {temporary}
                {global_directives}
                upstream etcd {{ {servers} keepalive 32; }}
                server {{
                    listen 127.0.0.1:{port} {ssl} {protocol};
                    client_max_body_size 0;
                    grpc_connect_timeout 1s;
                    {directives}
                    location / {{ {pass}://etcd; }}
                }}
            }}\n"
        )
    }

    fn haproxy_config(&self, port: u16, mode: &str, proto: &str) -> String {
        let server = |(number, address)| format!("server member{number} {address} {proto}\n");
        let (servers, directives) =
            (self.backends.iter().enumerate().map(server).collect::<String>(), &self.directives);
        let global_directives = &self.global_directives;
        format!(
            "global
                maxconn 400
                {global_directives}
            listen etcd
                mode {mode}
                bind 127.0.0.1:{port} {proto}
                balance roundrobin
                option redispatch 1
                timeout connect 1s
                timeout client 60s
                timeout server 60s
                {directives}
                {servers}\n"
        )
    }
}

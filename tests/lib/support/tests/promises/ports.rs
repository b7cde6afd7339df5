//! Addresses that refuse or hang.

use std::io::ErrorKind;
use std::net::{TcpListener, TcpStream};
use std::time::Duration;

use etcd_test_support::{HangingListener, refused_endpoint};

#[test]
fn a_refused_endpoint_refuses_and_nobody_can_take_it() {
    let refused = refused_endpoint();
    assert_eq!(TcpStream::connect(refused.address()).unwrap_err().kind(), ErrorKind::ConnectionRefused);
    assert_eq!(TcpListener::bind(refused.address()).unwrap_err().kind(), ErrorKind::AddrInUse);
    assert_eq!(refused.endpoint(), format!("http://{}", refused.address()));
}

#[test]
fn a_hanging_listener_neither_accepts_nor_refuses() {
    let hanging = HangingListener::new();
    for _ in 0..3 {
        let outcome = TcpStream::connect_timeout(&hanging.address(), Duration::from_millis(100));
        assert_eq!(outcome.unwrap_err().kind(), ErrorKind::TimedOut);
    }
    // Past the first repetition of the SYN, after a second.
    let outcome = TcpStream::connect_timeout(&hanging.address(), Duration::from_millis(1300));
    assert_eq!(outcome.unwrap_err().kind(), ErrorKind::TimedOut);
}

//! Authentication by certificate and by token, and the principal's rate limit, on a cluster with access control.

use std::io::{Read, Write};
use std::sync::Arc;
use std::time::Instant;

use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};

use super::support::{Gateway, LOGON, Trader, Venue, connect};
use crate::support::dev::TIMEOUT;

const SETTINGS: &str = "
    cluster.ca_file = 'certificates/node-ca.pem'
    [tls]
    certificate_file = 'certificates/node.pem'
    key_file = 'certificates/node-key.pem'
    client_ca_file = 'certificates/client-ca.pem'
    [[session]]
    comp_id = 'ANN'
    principal = 'ann'
    certificate_file = 'certificates/ann.pem'
    key_file = 'certificates/ann-key.pem'";

fn administer(venue: &Venue, line: &str) -> String {
    let mut command = venue.dev.command(&line.split(' ').collect::<Vec<_>>());
    for (name, file) in [("CA", "node-ca"), ("CERTIFICATE", "admin"), ("KEY", "admin-key")] {
        command.env(format!("COUNTERFOIL_{name}_FILE"), format!("certificates/{file}.pem"));
    }
    let output = command.current_dir(&venue.dir).output().unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

fn log_on(
    venue: &Venue,
    gateway: &Gateway,
    name: Option<&str>,
    token: Option<&str>,
) -> Trader<impl Read + Write + use<>> {
    send_logon(
        venue,
        gateway,
        name,
        &format!("|141=Y{}", token.map(|token| format!("|554={token}")).unwrap_or_default()),
    )
}

fn send_logon(venue: &Venue, gateway: &Gateway, name: Option<&str>, fields: &str) -> Trader<impl Read + Write + use<>> {
    let file = |name: &str| venue.dir.path().join(format!("certificates/{name}.pem"));
    let certificate = |name| CertificateDer::from_pem_file(file(name)).unwrap();
    let mut roots = RootCertStore::empty();
    roots.add(certificate("node-ca")).unwrap();
    let builder = ClientConfig::builder_with_provider(counterfoil::net::tls::crypto_provider());
    let config = builder.with_safe_default_protocol_versions().unwrap().with_root_certificates(roots);
    let config = match name {
        None => config.with_no_client_auth(),
        Some(name) => {
            let key = PrivateKeyDer::from_pem_file(file(&format!("{name}-key"))).unwrap();
            config.with_client_auth_cert(vec![certificate(name)], key).unwrap()
        }
    };
    let tls = ClientConnection::new(Arc::new(config), "localhost".try_into().unwrap()).unwrap();
    let mut trader = Trader::new(StreamOwned::new(tls, connect(&gateway.address)), "ANN");
    trader.send(&format!("{LOGON}{fields}"));
    trader
}

#[test]
fn a_session_acts_as_its_own_principal() {
    let venue = Venue::start(&["--secure"]);
    administer(&venue, "certs client ann");
    administer(&venue, "ctl access grant ann trader --account 1001");
    administer(&venue, "ctl access grant ann trader --market AAPL/USD");
    let [own, foreign] = ["ann", "admin"].map(|name| {
        let output = administer(&venue, &format!("ctl access token {name}"));
        output.split_whitespace().max_by_key(|word| word.len()).unwrap().to_owned()
    });
    let gateway = venue.gateway(SETTINGS);
    for (name, token) in [(None, None), (Some("admin"), None), (None, Some("wrong")), (None, Some(foreign.as_str()))] {
        log_on(&venue, &gateway, name, token).expect("5|58=authentication failed");
    }
    let mut ann = log_on(&venue, &gateway, Some("ann"), None);
    ann.expect("A");
    ann.send("D|11=a|1=1001|38=2|40=2|44=10|59=1").expect("8|150=0");
    ann.send("D|11=b|1=1002|38=1|40=2|44=10|59=1").expect("8|150=8|58=NOT_ALLOWED");
    ann.send("5").expect("5");

    let mut ann = log_on(&venue, &gateway, None, Some(&own));
    ann.expect("A");
    ann.send("G|11=c|41=a|38=3|40=2|44=10").expect("8|150=5|11=c");
    administer(&venue, "ctl order place --account 1002 --market AAPL/USD --side sell --quantity 1 --limit 10");
    ann.expect("8|150=F|11=c|14=1");
    ann.send("D|11=d|1=1001|38=1|40=1").expect("8|150=0|44=10.50");
    ann.expect("8|150=4");
    administer(&venue, &format!("ctl access revoke-token {own}"));
    ann.expect("5");

    // Another principal does not inherit the session from the gateway's files.
    drop(gateway);
    let gateway = venue.gateway(&SETTINGS.replace("principal = 'ann'", "principal = 'admin'"));
    send_logon(&venue, &gateway, None, &format!("|554={foreign}")).expect("A|34=1");
}

#[test]
fn cancellations_overtake_the_orders_that_the_principals_rate_limit_delays() {
    let venue = Venue::start(&["--secure"]);
    administer(&venue, "certs client ann");
    administer(&venue, "ctl access grant ann trader --account 1001");
    administer(&venue, "ctl access grant ann trader --market AAPL/USD");
    let gateway = venue.gateway(SETTINGS);
    let mut ann = log_on(&venue, &gateway, Some("ann"), None);
    ann.expect("A");
    let order = |id: &str, price: u32| format!("D|11={id}|1=1001|38=1|40=2|44={price}|59=1");
    ann.send(&order("single", 11)).expect("8|150=0");
    ann.send(&order("other", 12)).expect("8|150=0");

    // The orders that follow require a minute of this allowance.
    administer(&venue, "ctl access rate-limit ann --commands 1");
    let burst = 60;
    for number in 0..burst {
        ann.send(&order(&format!("burst-{number}"), 10));
    }
    ann.expect("8|150=0|11=burst-0");
    ann.send(&order("late", 10)).send("F|11=one|41=single").send("q|11=all|1=1001|530=7").flush();
    let deadline = Instant::now() + TIMEOUT;
    while ["11.00", "12.00"].iter().any(|it| administer(&venue, "ctl order list --account 1001").contains(it)) {
        assert!(Instant::now() < deadline, "the orders are still open");
    }
    administer(&venue, "ctl access rate-limit ann --commands 0");

    let mut reports = Vec::new();
    let last = loop {
        let message = ann.receive().expect("the connection is open");
        let Some(exec_type) = message.get(150) else { break message };
        reports.push(format!("{exec_type} {}", message.get(11).unwrap()));
    };
    assert_eq!((last.msg_type(), last.number(533)), ("r", Some(burst + 2)), "{last:?} after {reports:?}");
    let index = |report: &str| reports.iter().position(|it| it == report).expect(report);
    assert!(index("4 one").max(index("4 other")) < index("0 late"), "{reports:?}");
    assert!(index("0 late") < index("4 late"), "{reports:?}");
    assert_eq!(reports.iter().filter(|it| it.starts_with('4')).count() as u64, burst + 3, "{reports:?}");
}

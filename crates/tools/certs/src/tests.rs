//! Tests of issuing, renewing and revoking certificates.

use std::os::unix::fs::PermissionsExt as _;

use counterfoil_net::tls::{Credentials, TlsFiles};

use super::*;

const HOST: &str = "127.0.0.1";

fn prepared() -> (tempfile::TempDir, CertDir) {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let certs = CertDir::at(dir.path());
    certs.prepare().expect("the CAs are created");
    (dir, certs)
}

fn node(certs: &CertDir, name: &str) -> Result<Files, CertError> {
    certs.issue(Kind::Node, name, &[HOST.to_owned()], 1).map(|issued| issued.files)
}

fn load(certs: &CertDir, Files { certificate, key }: Files) -> Credentials {
    let (authorities, hosts) = (vec![certs.ca_files(Kind::Node).certificate], vec![HOST.to_owned()]);
    Credentials::load(TlsFiles { certificate, key, authorities, hosts, ..TlsFiles::default() }).expect("valid files")
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).expect("the file exists")
}

fn renew_all(certs: &CertDir, days: u64) -> Vec<IssuedCertificate> {
    certs.renew(CA_DAYS, days).expect("an index").into_iter().map(|it| it.expect("renewed")).collect()
}

/// The encodings of the two key identifier extensions, without the 20-byte identifier that ends each.
const SUBJECT_KEY_ID: &[u8] = &[6, 3, 0x55, 0x1d, 14, 4, 22, 4, 20];
const AUTHORITY_KEY_ID: &[u8] = &[6, 3, 0x55, 0x1d, 35, 4, 24, 0x30, 22, 0x80, 20];

fn key_id(files: &Files, extension: &[u8]) -> Vec<u8> {
    let certificate = CertificateDer::from_pem_file(&files.certificate).expect("a certificate");
    let found = certificate.windows(extension.len() + 20).find_map(|bytes| bytes.strip_prefix(extension));
    found.expect("the certificate has the extension").to_vec()
}

#[test]
fn certificate_identifies_the_key_of_a_new_or_released_ca() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let certs = CertDir::at(dir.path());
    // The CA for nodes is one that version 0.1.0 created. `prepare` creates a new CA for clients.
    let released = certs.ca_files(Kind::Node);
    std::fs::write(&released.certificate, include_str!("../testdata/node-ca.pem")).expect("written");
    std::fs::write(&released.key, include_str!("../testdata/node-ca-key.pem")).expect("written");
    certs.prepare().expect("the other CA is created");
    for kind in [Kind::Node, Kind::Client] {
        let files = certs.issue(kind, kind.word(), &[], 1).expect("issued").files;
        let ca_key_id = key_id(&certs.ca_files(kind), SUBJECT_KEY_ID);
        assert_eq!(key_id(&files, AUTHORITY_KEY_ID), ca_key_id);
        assert_ne!(key_id(&files, SUBJECT_KEY_ID), ca_key_id);
    }
}

#[test]
fn renewal_keeps_the_private_key() {
    let (_dir, certs) = prepared();
    let files = node(&certs, "node1").expect("issued");
    assert_eq!(std::fs::metadata(&files.key).expect("a key").permissions().mode() & 0o777, 0o600);
    let (key, credentials) = (read(&files.key), load(&certs, files.clone()));
    assert_eq!(credentials.fault(), None);
    assert_eq!(renew_all(&certs, 100).len(), 1);
    assert_eq!((credentials.renew(), credentials.fault(), read(&files.key)), (Ok(true), None, key));
    assert!(certs.renew(30, 100).expect("an index").is_empty(), "it no longer expires soon");
    assert_eq!(certs.list().expect("a list").len(), 1);
}

#[test]
fn invalid_or_used_names_and_invalid_hosts_are_refused() {
    let (_dir, certs) = prepared();
    node(&certs, "node1").expect("issued");
    for bad in ["", "../x", "node-ca", "other-ca-key", ".x", "a b", "node1", "node1-key"] {
        assert!(matches!(certs.issue(Kind::Client, bad, &[], 1), Err(CertError::Name(_))), "{bad:?}");
    }
    let moved = certs.issue(Kind::Client, "api-key", &[], 1).expect("issued").files;
    std::fs::remove_file(moved.certificate).and(std::fs::remove_file(moved.key)).expect("removed");
    assert!(certs.issue(Kind::Client, "api", &[], 1).is_err(), "renewing api-key would overwrite its key");
    let issue = |host: &str| certs.issue(Kind::Node, "node2", &[host.to_owned()], 1);
    for bad in
        ["", "10.0.0.1:7400", "http://a", "a,b", "a b", "[::1]", "10.0.0.256", "*.10.0.0.1", "a.", "0.0.0.0", "*.com"]
    {
        assert!(matches!(issue(bad), Err(CertError::Host(_))), "{bad:?}");
    }
    assert!(certs.files("node2").is_absent());
    let hosts = ["::1", "node_2", "*.nodes.example"].map(str::to_owned);
    certs.issue(Kind::Node, "node2", &hosts, 1).expect("valid hosts");
}

#[test]
fn an_incomplete_or_mismatched_ca_is_neither_used_nor_replaced() {
    let (dir, certs) = prepared();
    node(&certs, "node1").expect("issued");
    let (nodes, clients) = (certs.ca_files(Kind::Node), certs.ca_files(Kind::Client));
    let refusal = || {
        assert!(!certs.prepare().expect("nothing to create"));
        node(&certs, "node2").expect_err("the CA is unusable").to_string()
    };
    let key = read(&nodes.key);
    std::fs::remove_file(&nodes.certificate).expect("removed");
    assert!(refusal().contains("node-ca.pem: this file of the node CA is missing") && read(&nodes.key) == key);
    certs.issue(Kind::Client, "ann", &[], 1).expect("the other CA still works");
    std::fs::copy(&clients.certificate, &nodes.certificate).expect("copied");
    assert!(refusal().contains("no certificate for the key"));
    std::fs::copy(&clients.key, &nodes.key).expect("copied");
    assert!(refusal().contains("not a node CA"));
    std::fs::remove_file(&nodes.certificate).and(std::fs::remove_file(&nodes.key)).expect("removed");
    assert!(refusal().contains("is missing"), "a new CA would not match node1");
    assert!(!dir.path().join("node2-key.pem").exists());
}

#[test]
fn a_certificate_does_not_outlive_its_ca() {
    let (_dir, certs) = prepared();
    let issued = certs.issue(Kind::Client, "ann", &[], CA_DAYS + 100).expect("issued");
    let end = issued.shortened_to.expect("shortened");
    assert!(end <= in_days(CA_DAYS).to_string() && certs.list().expect("a list")[0].valid_until == end);
}

#[test]
fn revocation_covers_replaced_certificates_and_frees_the_name() {
    let (_dir, certs) = prepared();
    let first = load(&certs, node(&certs, "node1").expect("issued"));
    let other = load(&certs, node(&certs, "node2").expect("issued"));
    renew_all(&certs, 100);
    let second = load(&certs, certs.files("node1"));
    let signatures = [&first, &second].map(|signer| signer.sign(b"message").expect("signed"));
    let accepted = || signatures.iter().filter(|it| other.is_signed_by_peer(b"message", it)).count();
    assert_eq!(accepted(), 2);

    certs.revoke("node1").expect("revoked");
    assert_eq!((other.renew(), other.fault(), accepted()), (Ok(true), None, 0));
    assert!(second.renew().is_err() && second.fault().is_some_and(|fault| fault.reason.contains("revoked")));
    assert!(matches!(certs.revoke("node1"), Err(CertError::Name(_))));
    assert_eq!(load(&certs, node(&certs, "node1").expect("the name is free")).fault(), None);

    let file = certs.revoke("node1").expect("revoked again").ca_file;
    assert_eq!((other.renew(), other.revoked_count(), accepted()), (Ok(true), 3, 0));
    assert_eq!(read(&file).matches("BEGIN X509 CRL").count(), 1);
}

#[test]
fn an_incomplete_copy_of_the_ca_file_does_not_undo_a_revocation() {
    let (_dir, certs) = prepared();
    let signature = load(&certs, node(&certs, "node1").expect("issued")).sign(b"message").expect("signed");
    let other = load(&certs, node(&certs, "node2").expect("issued"));
    let file = certs.ca_files(Kind::Node).certificate;
    let without_list = read(&file);
    certs.revoke("node1").expect("revoked");
    for content in [read(&file), String::new(), without_list, read(&file)] {
        std::fs::write(&file, &content).expect("written");
        assert_eq!(other.renew().is_err(), content.is_empty());
        assert!(!other.is_signed_by_peer(b"message", &signature));
    }
}

#[test]
fn an_interrupted_revocation_is_not_undone_by_a_renewal() {
    let (dir, certs) = prepared();
    node(&certs, "node1").expect("issued");
    std::fs::write(dir.path().join(REVOKED_DIR), "").expect("a file in place of the directory");
    certs.revoke("node1").expect_err("the files cannot be moved");
    let outcomes = certs.renew(CA_DAYS, 100).expect("an index");
    assert!(matches!(&outcomes[..], [Err(error)] if error.to_string().contains("is revoked")), "{outcomes:?}");
}

#[test]
fn a_renewal_does_not_hide_that_an_earlier_version_recorded_no_serial_number() {
    let (dir, certs) = prepared();
    let released = "[[certificate]]\nname = 'ann'\nkind = 'client'\nvalid_until = '2020-01-01'\n";
    std::fs::write(dir.path().join("certificates.toml"), released).expect("written");
    certs.issue(Kind::Client, "bob", &[], 1).expect("issued");
    renew_all(&certs, 100);
    assert_eq!(["ann", "bob"].map(|name| certs.revoke(name).expect("revoked").had_all_serials), [false, true]);
}

#[test]
fn concurrent_callers_share_one_ca_and_one_index() {
    let dir = tempfile::tempdir().expect("a temporary directory");
    let certs = CertDir::at(&dir.path().join("new"));
    std::thread::scope(|scope| {
        for number in 0..8 {
            let certs = &certs;
            scope.spawn(move || certs.prepare().and_then(|_| node(certs, &format!("node{number}"))).expect("issued"));
        }
    });
    let issued = certs.list().expect("a list");
    assert_eq!(issued.len(), 8);
    assert!(issued.iter().all(|entry| load(&certs, certs.files(&entry.name)).fault().is_none()));
}

//! Runs QuickFIX's acceptance scripts against the codec, validator, session, store and connection loop, in simulated
//! time. The scripts expect the full FIX 4.4 dictionary and an application that echoes orders.
//!
//! Every field is compared, in any order, except for times, BodyLength and CheckSum.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::time::Duration;

use bytes::BytesMut;
use tokio::io::{AsyncWriteExt as _, DuplexStream};
use tokio::time::{sleep, timeout};

use super::*;
use crate::connection::{Application, Connection, Responses, first_message};
use crate::metrics::SessionMetrics;
use crate::rate_limit::RateLimit;
use crate::store::{Store, StoreOptions};

const SCRIPTS: usize = 68;

#[derive(Default)]
struct Echo {
    cl_ord_ids: BTreeSet<String>,
    responses: Responses,
}

impl Application for Echo {
    async fn accept(&mut self, request: Message, _: bool) -> Result<(), Error> {
        let echo = || {
            let fields = request.fields().filter(|field| ![8, 9, 10, 34, 35, 43, 49, 52, 56, 122].contains(&field.0));
            fields.fold(Body::new(request.msg_type()), |body, (tag, value)| {
                body.with(tag, String::from_utf8_lossy(value).trim_start_matches("echo:").trim())
            })
        };
        let is_new = request.get(tags::CL_ORD_ID).is_none_or(|id| self.cl_ord_ids.insert(id.to_owned()));
        let receipt = format!("Successfully received 'n' message with seqNo={}", request.seq_num());
        self.responses.stored.extend(match request.msg_type() {
            "D" | "d" | "R" => (is_new || !request.flag(tags::POSS_RESEND)).then(echo),
            "B" => request.get(148).unwrap().starts_with("echo:").then(echo),
            "n" => Some(Body::new("B").with(148, receipt)),
            "AD" => None,
            _ => Some(reject::unsupported(&request)),
        });
        Ok(())
    }

    async fn ready(&mut self) -> Result<(), Error> {
        std::future::pending().await
    }

    async fn respond(&mut self) -> Result<Responses, Error> {
        Ok(std::mem::take(&mut self.responses))
    }

    fn in_flight(&self) -> Option<(usize, u64)> {
        None
    }

    fn checkpoint(&mut self) -> Vec<u8> {
        Vec::new()
    }

    fn forget_seq_nums(&mut self) {}

    fn note_delivery(&mut self, _: bool) {}
}

async fn accept(mut stream: DuplexStream, dictionary: &'static Dictionary, dir: PathBuf) -> Option<String> {
    let mut input = BytesMut::new();
    let logon = first_message(&mut stream, &mut input).await.ok()?;
    check_logon(&logon, "ISLD", dictionary).ok()?;
    let client = logon.get(tags::SENDER_COMP_ID).filter(|client| *client == "TW")?;
    let (store, _) = Store::of_files(Some(crate::store::lock(&dir, &StoreOptions::new(1 << 20, false)).await.ok()??));
    let outbox = Outbox::new("ISLD", client, store.state().next_outgoing, SessionMetrics::default());
    let mut session = Session::new(dictionary, outbox, store.state().next_incoming);
    session.log_on(&logon, true);
    let connection = Connection::new(session, store, Echo::default(), RateLimit::new(0), input);
    connection.run(stream, &|| None).await.ok()
}

/// Replaces `<TIME±SECONDS>`, and adds BodyLength and CheckSum unless the script sets them.
fn complete(line: &str) -> String {
    let (mut text, now) = (line.to_owned(), Timestamp::now());
    while let Some((before, rest)) = text.split_once("<TIME") {
        let (seconds, after) = rest.split_once('>').unwrap();
        let time = Timestamp(now.0.saturating_add_signed(seconds.parse().unwrap_or(0) * 1_000_000_000));
        text = format!("{before}{:.17}{after}", time.to_string());
    }
    let (version, rest) = text.split_once('\x01').unwrap();
    if version.starts_with("8=") && !rest.starts_with("9=") {
        text = format!("{version}\x019={}\x01{rest}", rest.find("\x0110=").map_or(rest.len(), |end| end + 1));
    }
    if !text.contains("\x0110=") {
        text += &format!("10={:03}\x01", text.bytes().fold(0, u8::wrapping_add));
    }
    text
}

fn normalize<'a>(fields: impl Iterator<Item = (u32, &'a [u8])>) -> Vec<String> {
    let text = |(tag, value): (u32, &[u8])| match tag {
        9 | 10 => None,
        52 | 60 | 122 => Some(format!("{tag}=TIME")),
        _ => Some(format!("{tag}={}", value.escape_ascii())),
    };
    let mut fields: Vec<_> = fields.filter_map(text).collect();
    fields.sort();
    fields
}

async fn run(script: &str, dictionary: &'static Dictionary) -> Result<(), String> {
    let (dir, mut connections) = (tempfile::tempdir().unwrap(), BTreeMap::new());
    for line in
        script.trim_start_matches('\u{feff}').lines().map(str::trim).filter(|it| !it.is_empty() && !it.starts_with('#'))
    {
        if let Some(seconds) = line.strip_prefix("sleep(") {
            sleep(Duration::from_secs_f64(seconds.trim_end_matches(')').parse().unwrap())).await;
            continue;
        }
        let (action, rest) = line.split_at(1);
        let (id, text) = rest.split_once(',').filter(|(id, _)| id.len() == 1).unwrap_or(("1", rest));
        match (action, text) {
            ("i", "CONNECT") => {
                let (client, server) = tokio::io::duplex(1 << 16);
                tokio::spawn(accept(server, dictionary, dir.path().to_owned()));
                connections.insert(id, (client, BytesMut::new()));
            }
            ("i", "DISCONNECT") => drop(connections.remove(id)),
            ("I", _) => connections.get_mut(id).unwrap().0.write_all(complete(text).as_bytes()).await.unwrap(),
            _ => {
                let (stream, input) = connections.get_mut(id).unwrap();
                let fields = text.split('\x01').filter_map(|field| field.split_once('='));
                let expected = normalize(fields.map(|(tag, value)| (tag.parse().unwrap(), value.as_bytes())));
                match timeout(Duration::from_secs(20), first_message(stream, input)).await {
                    Ok(Ok(message)) if action == "E" && normalize(message.fields()) == expected => {}
                    Ok(Err(Error::Connection(_))) if action == "e" => {}
                    other => return Err(format!("expected {}, got {other:?}", text.replace('\x01', "|"))),
                }
            }
        }
    }
    Ok(())
}

/// One script expects a Logon that confirms a reset without ResetSeqNumFlag, which the specification requires there.
fn correct(script: &str, name: &std::ffi::OsStr) -> String {
    match script.rsplit_once("108=30\x01").filter(|_| name == "SessionReset.def") {
        Some((before, after)) => format!("{before}108=30\x01141=Y\x01{after}"),
        None => script.to_owned(),
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "tests/fix/acceptance fetches the scripts and runs this test"]
async fn quickfix_acceptance_scripts() {
    let root = PathBuf::from(std::env::var_os("FIX_ACCEPTANCE_DIR").expect("FIX_ACCEPTANCE_DIR is set"));
    let read = |path: PathBuf| String::from_utf8_lossy(&std::fs::read(path).unwrap()).into_owned();
    let dictionary = Box::leak(Box::new(Dictionary::parse(&read(root.join("spec/FIX44.xml"))).unwrap()));
    let (mut passed, mut failures) = (0, Vec::new());
    for entry in std::fs::read_dir(root.join("definitions/fix44")).unwrap().map(Result::unwrap) {
        if entry.path().extension().is_some_and(|extension| extension == "def") {
            match run(&correct(&read(entry.path()), &entry.file_name()), dictionary).await {
                Ok(()) => passed += 1,
                Err(problem) => failures.push(format!("{}: {problem}", entry.file_name().display())),
            }
        }
    }
    assert_eq!(passed, SCRIPTS, "{failures:#?}");
}

//! Gateway processes, and a scripted FIX client.

use std::io::{BufRead as _, BufReader, ErrorKind, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Stdio};

use bytes::BytesMut;
use counterfoil_fix::codec::{Frame, Message, Timestamp, decode, frame};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tempfile::TempDir;

use crate::support::dev::{Dev, TIMEOUT, free_ports};

/// A single-node cluster with the demo data.
pub struct Venue {
    pub dev: Dev,
    pub dir: TempDir,
}

impl Venue {
    pub fn start(arguments: &[&str]) -> Self {
        let dir = tempfile::tempdir().unwrap();
        Self { dev: Dev::start_with(dir.path(), free_ports(), &[&["--nodes", "1"], arguments].concat()), dir }
    }

    pub fn ctl(&self, line: &str) -> serde_json::Value {
        self.dev.ctl(&line.split(' ').collect::<Vec<_>>())
    }

    /// Sells as Bob, without FIX.
    pub fn sell(&self, quantity: u64, price: u64) {
        self.ctl(&format!(
            "order place --account 1002 --market AAPL/USD --side sell --quantity {quantity} --limit {price}"
        ));
    }

    /// Writes the gateways' configuration file.
    pub fn configure(&self, settings: &str) {
        self.configure_diskless(&format!("store_dir = 'fix'\n{settings}"));
    }

    fn configure_diskless(&self, settings: &str) {
        let endpoints: Vec<_> = self.dev.endpoints().collect();
        let config = format!("listen = '127.0.0.1:0'\ncluster.endpoints = {endpoints:?}\n{settings}");
        std::fs::write(self.dir.path().join("fix.toml"), config).unwrap();
    }

    /// Starts a gateway that shares its files with the venue's other such gateways.
    pub fn gateway(&self, settings: &str) -> Gateway {
        self.diskless_gateway(&format!("store_dir = 'fix'\n{settings}"))
    }

    pub fn diskless_gateway(&self, settings: &str) -> Gateway {
        self.configure_diskless(settings);
        let mut command = self.dev.command(&["fix", "--config", "fix.toml"]);
        let process = command.current_dir(&self.dir).stdout(Stdio::piped()).spawn().unwrap();
        let mut gateway = Gateway { process, address: String::new() };
        let line = BufReader::new(gateway.process.stdout.take().unwrap()).lines().next().expect("the gateway starts");
        gateway.address = line.unwrap().replace("ready: ", "");
        gateway
    }
}

/// Dropping a gateway kills it with SIGKILL.
pub struct Gateway {
    process: Child,
    pub address: String,
}

impl Gateway {
    pub fn signal(&self, signal: Signal) {
        kill(Pid::from_raw(self.process.id().cast_signed()), signal).unwrap();
    }
}

impl Drop for Gateway {
    fn drop(&mut self) {
        let _ = (self.process.kill(), self.process.wait());
    }
}

pub fn connect(address: &str) -> TcpStream {
    let stream = TcpStream::connect(address).unwrap();
    stream.set_read_timeout(Some(TIMEOUT)).unwrap();
    stream
}

pub const LOGON: &str = "A|98=0|108=300";

/// Messages are written as their type and fields, such as `D|11=a`. They are buffered until the next read, so consecutive
/// messages reach the gateway together.
pub struct Trader<S = TcpStream> {
    stream: S,
    comp_id: &'static str,
    pub next_seq_num: u64,
    pub is_latin1: bool,
    pub output: Vec<u8>,
    input: BytesMut,
}

impl Trader {
    pub fn log_on(address: &str, comp_id: &'static str) -> Self {
        let mut trader = Self::new(connect(address), comp_id);
        trader.send(LOGON).expect("A|34=1");
        trader
    }

    /// Sends a Logon that continues the sequence on a new connection.
    pub fn reconnect(&mut self, gateway: &Gateway) -> &mut Self {
        (self.stream, self.input) = (connect(&gateway.address), BytesMut::new());
        self.send(LOGON)
    }
}

impl<S: Read + Write> Trader<S> {
    pub fn new(stream: S, comp_id: &'static str) -> Self {
        Self { stream, comp_id, next_seq_num: 1, is_latin1: false, output: Vec::new(), input: BytesMut::new() }
    }

    /// Queues a message. Order requests default to a buy of AAPL/USD.
    pub fn send(&mut self, text: &str) -> &mut Self {
        let (text, now) = (format!("{text}|"), Timestamp::now());
        let (msg_type, fields) = text.split_once('|').unwrap();
        let mut text = format!("35={msg_type}|34={}|49={}|52={now}|56=COUNTERFOIL|", self.next_seq_num, self.comp_id);
        let original_time = if fields.contains("|122=") { String::new() } else { format!("|122={now}") };
        text += &fields.replace("43=Y", &format!("43=Y{original_time}"));
        for (types, tag, value) in [("DFGH", 55, "AAPL/USD"), ("DFGH", 54, "1"), ("DFGq", 60, &now.to_string())] {
            if types.contains(msg_type) && !text.contains(&format!("|{tag}=")) {
                text += &format!("{tag}={value}|");
            }
        }
        let text = text.replace('|', "\x01");
        let bytes = if self.is_latin1 { text.chars().map(|it| it as u8).collect() } else { text.into_bytes() };
        frame(&[bytes], &mut self.output);
        self.next_seq_num += 1;
        self
    }

    pub fn flush(&mut self) {
        self.stream.write_all(&std::mem::take(&mut self.output)).unwrap();
    }

    /// Returns the next message, or `None` after a disconnect.
    pub fn receive(&mut self) -> Option<Message> {
        self.flush();
        let mut buffer = [0; 4_096];
        loop {
            match decode(&mut self.input) {
                Frame::Message(message) if self.is_latin1 => return Some(message.decode_latin1()),
                Frame::Message(message) => return Some(message),
                Frame::Incomplete => match self.stream.read(&mut buffer) {
                    Err(error) if error.kind() == ErrorKind::WouldBlock => panic!("no message arrived"),
                    Err(error) if error.kind() == ErrorKind::Interrupted => {}
                    Ok(0) | Err(_) => return None,
                    Ok(count) => self.input.extend_from_slice(&buffer[..count]),
                },
                other => panic!("{other:?}"),
            }
        }
    }

    /// Asserts that the next message has these fields. An empty value means that the tag is absent.
    #[track_caller]
    pub fn expect(&mut self, text: &str) -> Message {
        let message = self.receive().expect("the connection is open");
        for (tag, value) in format!("35={text}").split('|').map(|field| field.split_once('=').unwrap()) {
            assert_eq!(
                message.get(tag.parse().unwrap()).unwrap_or_default(),
                value,
                "tag {tag} of {text} in {message:?}"
            );
        }
        message
    }
}

//! Entry points for fuzzing the gateway's parsers.

use bytes::BytesMut;

use crate::codec::{Body, Frame, Message, decode, frame};
use crate::dictionary::DICTIONARY;
use crate::instruments::Instrument;
use crate::metrics::SessionMetrics;
use crate::orders::{Cursor, terms};
use crate::session::{Outbox, Session};
use crate::store::saved::Saved;
use crate::store::{Commit, StoredMessage, record};

/// Decodes bytes as a stream, and each of their lines as a message's fields, because mutations break checksums.
///
/// # Panics
/// Panics if the session produces a malformed message.
pub fn messages(bytes: &[u8]) {
    let mut session = Session::new(&DICTIONARY, Outbox::new("S", "C", 1, SessionMetrics::default()), 1);
    let (symbol, currency, base_code) = Default::default();
    let instrument =
        Instrument { market_id: 1, symbol, quantity_scale: 0, price_scale: 12, money_scale: 9, currency, base_code };
    let mut receive = |message: Message| {
        let _ = (DICTIONARY.validate(&message), terms::parse(&message, &instrument));
        crate::market_data::parse_request(&message);
        session.receive(message);
        while session.next_queued().is_some() {}
        let mut output = BytesMut::from(session.outbox.take().1.as_slice());
        while !output.is_empty() {
            match decode(&mut output) {
                Frame::Message(_) => {}
                Frame::Oversized => break,
                other => panic!("the session sent a frame that is {other:?}"),
            }
        }
    };
    let mut input = BytesMut::from(bytes);
    loop {
        match decode(&mut input) {
            Frame::Message(message) => receive(message),
            Frame::Incomplete => break,
            Frame::Garbled | Frame::Oversized => {}
        }
    }
    let now = format!("|52={}|", crate::codec::Timestamp::now());
    String::from_utf8_lossy(bytes).replace("|52=NOW|", &now).lines().filter_map(Message::from_text).for_each(receive);
}

/// Returns valid inputs for [`messages`].
#[must_use]
pub fn message_seeds() -> Vec<Vec<u8>> {
    let lines = "35=A|34=1|49=C|52=NOW|56=S|98=0|108=30|95=3|96=a|b|141=Y|789=1|\n\
        35=D|34=4|49=C|52=NOW|56=S|11=a|55=X|54=1|60=20260101-00:00:00.5|38=5|40=4|44=1.5|18=a|211=-2|453=1|448=p|\n\
        35=4|34=2|49=C|52=NOW|56=S|43=Y|123=Y|36=4|\n\
        35=2|34=5|49=C|52=NOW|56=S|7=1|16=0|\n\
        35=1|34=6|49=C|52=NOW|56=S|112=x|\n\
        35=V|34=7|49=C|52=NOW|56=S|262=m|263=1|264=5|265=0|267=2|269=0|269=2|146=1|55=X|";
    let mut stream = Vec::new();
    lines.lines().for_each(|line| frame(&[&line.replace('|', "\x01")], &mut stream));
    vec![lines.into(), stream]
}

/// Decodes bytes as a segment of the session store, as a checkpoint, and as a save.
pub fn store(mut bytes: &[u8]) {
    let _ = Cursor::restore(bytes);
    let _ = Saved::decode_compressed(bytes);
    while record::decode::<Commit>(&mut bytes).is_ok() {}
}

/// Returns valid inputs for [`store`].
#[must_use]
pub fn store_seeds() -> Vec<Vec<u8>> {
    let application = Cursor::default().checkpoint();
    let messages = vec![StoredMessage { seq_num: 1, time: 1, body: Body::new("8") }];
    let commit = Commit { next_outgoing: 2, messages, application, day: 1, day_start: 1, time: 2, ..Commit::first() };
    let saved = Saved { commit: commit.clone(), limit: 9, end: 2, links: Vec::new() };
    vec![record::encode(&commit), commit.application, saved.compress().into()]
}

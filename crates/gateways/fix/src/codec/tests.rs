//! Tests of framing and of value formats.

use bytes::BytesMut;

use super::*;

#[test]
fn messages_are_found_between_garbage_however_the_stream_is_split() {
    let mut stream = Vec::new();
    for seq_num in 1..=3 {
        stream.extend_from_slice(b"noise 8=FI");
        let header = Header { sender: "S", target: "T", seq_num, time: Timestamp(0), original_time: None };
        Body::new("5").with(58, "a\x0144=1").with(1, "").write(header, &mut stream);
    }
    for size in 1..stream.len() {
        let (mut input, mut numbers) = (BytesMut::new(), Vec::new());
        for chunk in stream.chunks(size) {
            input.extend_from_slice(chunk);
            loop {
                match decode(&mut input) {
                    Frame::Incomplete => break,
                    Frame::Message(message) => {
                        assert_eq!((message.get(58), message.fields().count()), (Some("a 44=1"), 9));
                        numbers.push(message.seq_num());
                    }
                    _ => {}
                }
            }
        }
        assert_eq!(numbers, [1, 2, 3], "chunks of {size}");
    }
}

#[test]
fn decimals_are_exact() {
    for (text, units) in [("1.5", 150), ("002.500000", 250), (".05", 5), ("7.", 700), ("0", 0)] {
        assert_eq!(Decimal::units(text, 2), Some(units), "{text}");
    }
    for text in ["", ".", "1.005", "-1", "+1", "1e3", "1.2.0", "184467440737095517"] {
        assert_eq!(Decimal::units(text, 2), None, "{text}");
    }
    assert_eq!(format!("{} {}", Decimal(-5, 2), Decimal(12, 0)), "-0.05 12");
}

#[test]
fn timestamps_are_utc() {
    let time = Timestamp::parse("20010909-01:46:40.123456").unwrap();
    assert_eq!((time.0, time.to_string().as_str()), (1_000_000_000_123_456_000, "20010909-01:46:40.123"));
    for text in ["20260230-00:00:00", "20260101-24:00:00", "20260101", "20260101-00:00:00.", "99990101-00:00:00"] {
        assert_eq!(Timestamp::parse(text), None, "{text}");
    }
}

#[test]
fn passwords_are_not_logged() {
    assert!(!format!("{:?}", Message::from_text("35=A|554=secret|").unwrap()).contains("secret"));
}

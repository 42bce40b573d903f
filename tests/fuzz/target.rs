//! A fuzz target that passes its input to the decoder of the same name. See tests/README.md.
#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| counterfoil::fuzzing::decode(env!("CARGO_BIN_NAME"), bytes));

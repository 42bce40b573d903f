//! Detects that prost skipped an unknown field, at no cost for the messages that have none.

use std::cell::Cell;

thread_local! {
    static HAS_SKIPPED: Cell<bool> = const { Cell::new(false) };
}

/// Calls `decode`, and also returns whether it skipped a field.
pub fn detect<T>(decode: impl FnOnce() -> T) -> (T, bool) {
    HAS_SKIPPED.set(false);
    let message = decode();
    (message, HAS_SKIPPED.get())
}

/// The prost that the generated messages use. Only `skip_field` differs from the library.
pub mod prost {
    pub use ::prost::*;

    pub mod encoding {
        pub use ::prost::encoding::*;

        #[cold]
        pub fn skip_field(
            wire_type: WireType,
            number: u32,
            buffer: &mut impl ::bytes::Buf,
            context: DecodeContext,
        ) -> Result<(), ::prost::DecodeError> {
            crate::unknown_fields::HAS_SKIPPED.set(true);
            ::prost::encoding::skip_field(wire_type, number, buffer, context)
        }
    }
}

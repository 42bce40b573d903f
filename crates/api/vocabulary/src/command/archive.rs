//! The command that configures the archive.

use crate::codec::record;

record! {
    /// Sets the key window: the minimum time for which a command's id stays in use. An id is forgotten only after its
    /// command is archived, and a longer window does not bring forgotten ids back.
    #[derive(Copy)]
    pub struct SetKeyWindow {
        /// The window in seconds, or `None` to keep ids permanently.
        pub seconds: Option<u32>,
    }
}

impl SetKeyWindow {
    /// The shortest window that the API accepts. A shorter one would not cover the retries during a failover.
    pub const SECONDS_MIN: u32 = 10;
}

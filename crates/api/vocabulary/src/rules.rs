//! Feature levels: the versions of the rules that replicas apply.
//!
//! A log entry that was applied under an old rule must give the same result when it is replayed. The state therefore
//! stores its level, and the level is raised through the log (`Proposal::level`). Only the core knows which rules a level
//! changes. The constants here give the levels that introduced commands and formats.

/// The rules of the first release.
pub const LEVEL_FIRST: u32 = 1;

/// The newest level that this version supports. New clusters start at this level.
pub const LEVEL_NEWEST: u32 = 6;

/// The previous release's level, which is the lowest that a cluster serves. Lower levels are only replayed.
pub const LEVEL_FLOOR: u32 = 5;

/// The first level at which proposals include the callers of their commands.
pub const CALLERS_SINCE: u32 = 2;

/// The first level at which proposals may have an archive step or attached records.
pub const ARCHIVE_SINCE: u32 = 3;

/// The first level at which the loss of archived history can be accepted.
pub const ACCEPTED_LOSS_SINCE: u32 = 4;

/// The first level at which commands may have time zone offsets.
pub const RUNNING_CALENDARS_SINCE: u32 = 4;

/// The first level at which a proposal may carry the resolution of a command's lots.
pub const LOT_RESOLUTION_SINCE: u32 = 4;

/// The first level whose programs can read timelines, and backups that have command ids.
pub const TIMELINES_SINCE: u32 = 4;

/// The first level that has leases.
pub const LEASES_SINCE: u32 = 4;

/// The first level at which the leader renews leases in its memory.
pub const HELD_LEASES_SINCE: u32 = 5;

/// The first level at which a token can have sessions.
pub const SESSIONS_SINCE: u32 = 4;

/// The first level that has at-the-open and at-the-close orders.
pub const AUCTION_KINDS_SINCE: u32 = 4;

/// The first level that has positions per asset.
pub const POSITIONS_SINCE: u32 = 4;

/// The first level at which an account's type does not make it an issuer.
pub const SEPARATE_ISSUERS_SINCE: u32 = 4;

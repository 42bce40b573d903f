//! The record of the state's global values.

use counterfoil_vocabulary::rules::LEVEL_FIRST;

use crate::codec::record;
use crate::command::Ticket;
use crate::table::Slot;
use crate::types::{Day, Sequence, Term, Timestamp};

record! {
    /// The state's global values.
    pub struct Header {
        /// The sequence of the last event, or zero if there is none.
        pub sequence: Sequence,
        /// The time of the most recently applied proposal.
        pub time: Timestamp,
        /// The feature level. See [`rules`](crate::rules).
        pub feature_level: u32,
        /// The ticket of the last accepted proposal that had one, and the Raft term of that proposal.
        pub ticket: Option<TicketInTerm>,
        /// The last event that changed a planning input shared by all plans. See
        /// [`FirmPlan`](crate::command::FirmPlan).
        pub planning_changed: Sequence,
        /// Whether access control is enabled.
        pub access_enabled: bool,
    }
    optional {
        /// The last day of the closed accounting periods.
        1 => pub closed_through: Option<Day>,
    }
}

record! {
    /// A ticket with its leader's term.
    #[derive(Copy)]
    pub struct TicketInTerm {
        /// The term.
        pub term: Term,
        /// The ticket.
        pub ticket: Ticket,
    }
}

/// The slot of the single record in [`Table::Header`](crate::Table::Header).
pub const HEADER_SLOT: Slot = 0;

impl Header {
    /// The header of an empty ledger.
    pub(crate) const EMPTY: Self = Self {
        sequence: Sequence(0),
        time: Timestamp(0),
        feature_level: LEVEL_FIRST,
        ticket: None,
        planning_changed: Sequence(0),
        access_enabled: false,
        closed_through: None,
    };
}

//! Storage of variable-length values in fixed-size records.
//!
//! An item's details take from a few bytes to 10,000 bytes. Records sized for the maximum would make the state of a
//! large catalogue 100 times larger. The encoded value is therefore split into pieces. Each piece is one record, which
//! also holds the key of the whole value.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use super::Ledger;
use super::persist::{in_order, restore_error};
use super::slots::Slab;
use super::volumes::RetentionKey;
use crate::capture::{BalanceKey, CaptureKey};
use crate::codec::{Decode, Encode, optional, record, tagged};
use crate::command::{PolicyKey, WorkCentreKey};
use crate::production::{BlockKey, OriginKey, ValueKey};
use crate::state::{RestoreError, Table};
use crate::table::Slot;
use crate::trading::{ControlKey, TermsKey};
use crate::types::{AccountId, AssetId, CommandId, PrefixId, PurchaseId, Sequence, WorkOrderId};

/// The payload size of a piece: the space left in a record after the longest [`PieceKey`].
const PIECE_BYTES: usize = 88;

record! {
    /// One piece of a variable-length value.
    pub struct Piece {
        /// The value that the piece belongs to.
        pub of: PieceKey,
        /// The piece's index within the value.
        pub index: u32,
        /// The piece's part of the encoded value.
        pub bytes: Vec<u8>,
    }
}

tagged! {
    /// The key of a value that is stored in pieces.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum PieceKey {
        /// The [`ItemDetails`](crate::production::records::ItemDetails) of an item.
        1 => Details(AssetId),
        /// A [`StockPolicy`](crate::command::StockPolicy).
        2 => Policy(PolicyKey),
        /// The [`Capacity`](crate::command::Capacity) of a work centre.
        3 => Capacity(WorkCentreKey),
        /// The [`Deviation`](crate::production::records::Deviation)s of a work order.
        4 => Deviations(WorkOrderId),
        /// The [`Profile`](crate::accounting::Profile) of an account.
        5 => Profile(AccountId),
        /// The text of a name prefix over which a role was granted.
        6 => Prefix(PrefixId),
        /// A market's auction rules, calendar, suspension or reference prices.
        7 => Control(ControlKey),
        /// Fee tiers, session timers and other terms of markets and orders.
        8 => Terms(TermsKey),
        /// An open trade report, a trade's cancellation or an overdraft.
        9 => Capture(CaptureKey),
        /// The value of stock, of work in progress, and of goods that may return.
        10 => Value(ValueKey),
        /// A fact about the origin of goods, such as the components that a product contains. See
        /// `production/origins.rs`.
        11 => Origin(OriginKey),
        /// The exact price of an ordered purchase.
        12 => PurchasePrice(PurchaseId),
        /// The [`Volume`](crate::archive::Volume) that starts at this event.
        13 => Volume(Sequence),
        /// The horizons and the key window.
        14 => Retention(RetentionKey),
        /// The accepted loss of the volume that starts at this event.
        15 => LostVolume(Sequence),
        /// The [`Fork`](crate::archive::Fork) with this index.
        16 => Fork(u32),
        /// The [`TokenSession`](crate::access::records::TokenSession) of a token.
        17 => TokenSession(CommandId),
        /// The [`GatewaySession`](crate::gateway::GatewaySession) with this id.
        18 => GatewaySession(Sequence),
        /// The number of accounts when a period was last closed. The key's number is zero.
        19 => AccountsAtClose(u8),
        /// A block of expired lots. See `production/expired_lots.rs`.
        24 => ExpiredLots(BlockKey),
        /// The [`AssetTerms`](crate::accounting::AssetTerms) of a balance.
        30 => AssetTerms(BalanceKey),
        /// What was refunded of a hold while it was open.
        31 => EarlyRefund(CommandId),
        /// The event from which early refunds are kept. The key's number is zero.
        32 => EarlyRefundsSince(u8),
        /// The name prefixes to which an account is local. See `accounting/tenants.rs`.
        33 => LocalAccount(AccountId),
    }
}

/// All stored pieces.
#[derive(Debug, Default)]
pub struct Pieces {
    /// The stored records.
    pub entries: Slab<Piece>,
    /// The slot of each piece, by its value's key and its index.
    slots: BTreeMap<(PieceKey, u32), Slot>,
    /// A reusable buffer for encoding a value.
    buffer: Vec<u8>,
}

impl Ledger {
    /// Stores a value, replacing the previous one. `None` deletes it.
    pub(crate) fn put_pieces(&mut self, of: PieceKey, value: Option<&impl Encode>) {
        let mut encoded = std::mem::take(&mut self.pieces.buffer);
        encoded.clear();
        if let Some(value) = value {
            optional::put_last(value, &mut encoded);
        }
        let mut count = 0;
        for bytes in encoded.chunks(PIECE_BYTES) {
            self.put_piece(of, count, bytes);
            count += 1;
        }
        for index in count.. {
            let Some(slot) = self.pieces.slots.remove(&(of, index)) else { break };
            self.touch(Table::Piece, slot);
            self.pieces.entries.remove(slot);
        }
        self.pieces.buffer = encoded;
    }

    /// Stores one piece. An existing piece is overwritten in place, because stock values change with every movement.
    fn put_piece(&mut self, of: PieceKey, index: u32, bytes: &[u8]) {
        match self.pieces.slots.entry((of, index)) {
            Entry::Occupied(entry) => {
                let slot = *entry.get();
                if self.pieces.entries[slot].bytes != bytes {
                    self.touch(Table::Piece, slot);
                    bytes.clone_into(&mut self.pieces.entries[slot].bytes);
                }
            }
            Entry::Vacant(entry) => {
                let slot = *entry.insert(self.pieces.entries.insert(Piece { of, index, bytes: bytes.to_vec() }));
                self.touch_new(Table::Piece, slot);
            }
        }
    }

    /// Reassembles the values from their pieces. The accounts, markets and orders must have been restored.
    pub(super) fn restore_pieces(&mut self, rows: Vec<(Slot, Piece)>) -> Result<(), RestoreError> {
        let rows = in_order(Table::Piece, rows)?;
        let mut by_key: Vec<&(Slot, Piece)> = rows.iter().collect();
        by_key.sort_by_key(|(_, piece)| (piece.of, piece.index));
        for pieces in by_key.chunk_by(|one, next| one.1.of == next.1.of) {
            let (first, of) = (pieces[0].0, pieces[0].1.of);
            if !(0..).zip(pieces).all(|(index, (_, piece))| piece.index == index) {
                return Err(restore_error(Table::Piece, first, "a piece of the same value is missing or duplicated"));
            }
            let bytes: Vec<u8> = pieces.iter().flat_map(|(_, piece)| &piece.bytes).copied().collect();
            self.restore_value(of, &bytes).map_err(|reason| restore_error(Table::Piece, first, reason))?;
        }
        self.pieces.slots = by_key.iter().map(|(slot, piece)| ((piece.of, piece.index), *slot)).collect();
        self.pieces.entries = Slab::with_rows(rows.into_iter());
        Ok(())
    }

    fn restore_value(&mut self, of: PieceKey, bytes: &[u8]) -> Result<(), String> {
        fn read<V: Decode>(bytes: &[u8]) -> Result<V, String> {
            V::from_bytes(bytes).map_err(|error| error.to_string())
        }
        let production = &mut self.production;
        match of {
            PieceKey::Details(asset) => _ = production.details.insert(asset, read(bytes)?),
            PieceKey::Policy(key) => _ = production.policies.insert(key, read(bytes)?),
            PieceKey::Capacity(key) => _ = production.capacities.insert(key, read(bytes)?),
            PieceKey::Deviations(order) => _ = production.deviations.insert(order, read(bytes)?),
            PieceKey::Profile(account) => self.restore_profile(account, read(bytes)?).map_err(|it| it.code())?,
            PieceKey::Prefix(id) => self.access.restore_prefix(id, read(bytes)?)?,
            PieceKey::Control(key) => self.restore_control_piece(key, bytes)?,
            PieceKey::Terms(key) => self.restore_terms_piece(key, bytes)?,
            PieceKey::Capture(key) => self.restore_capture_piece(key, bytes)?,
            PieceKey::Value(key) => self.restore_value_piece(key, bytes)?,
            PieceKey::Origin(key) => self.restore_origin_piece(key, bytes)?,
            PieceKey::ExpiredLots(key) => production.lots.terms.expired.restore(key, read(bytes)?)?,
            PieceKey::PurchasePrice(id) => _ = production.exact_prices.insert(id, read(bytes)?),
            // Values are restored in the order of their keys.
            PieceKey::Volume(_) => self.archive.volumes.push(read(bytes)?),
            PieceKey::Retention(_) => self.archive.retention = read(bytes)?,
            PieceKey::LostVolume(_) => self.archive.lost.push(read(bytes)?),
            PieceKey::Fork(_) => self.archive.forks.push(read(bytes)?),
            PieceKey::GatewaySession(_) => self.gateway_sessions.insert(read(bytes)?),
            PieceKey::AccountsAtClose(_) => self.names.accounts_at_close = Some(read(bytes)?),
            PieceKey::LocalAccount(id) => self.local_accounts.insert(id, &read(bytes)?),
            PieceKey::AssetTerms(key) => self.restore_asset_terms(key, read(bytes)?)?,
            PieceKey::EarlyRefund(id) => _ = self.early_refunds.by_hold.insert(id, read(bytes)?),
            PieceKey::EarlyRefundsSince(_) => self.early_refunds.kept_since = read(bytes)?,
            PieceKey::TokenSession(token) => _ = self.access.sessions.insert(token, read(bytes)?),
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::types::{Code, PlantId};

    #[test]
    fn the_longest_piece_fits_its_record() {
        let of = PieceKey::Capacity(WorkCentreKey { plant: PlantId(1), name: Code::LAST });
        let piece = Piece { of, index: 0, bytes: vec![1; PIECE_BYTES] };
        assert!(piece.to_bytes().len() < Table::Piece.record_len(), "the version prefix must also fit");
    }
}

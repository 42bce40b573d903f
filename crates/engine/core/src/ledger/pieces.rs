//! Storage of variable-length values in fixed-size records.
//!
//! An item's details take from a few bytes to 10,000 bytes. Records sized for the maximum would make the state of a
//! large catalogue 100 times larger. The encoded value is therefore split into pieces. Each piece is one record, which
//! also holds the key of the whole value.
//!
//! Pieces stay in memory, so that they can be written at any time. Every named account has a profile, which usually fits in
//! one piece. That first piece is encoded from the account when it is written.

use super::Ledger;
use super::persist::{RECORD_VERSION, restore_error};
use super::record_source::{RecordSource, for_each_batch};
use super::slots::Slab;
use super::volumes::RetentionKey;
use crate::books::Profile;
use crate::codec::{Decode, Encode, optional, record, tagged};
use crate::command::{PolicyKey, WorkCentreKey};
use crate::plants::{BlockKey, OriginKey, ReceiverKey, ValueKey};
use crate::state::{RestoreError, Table};
use crate::table::{HashSeed, Index, Slot};
use crate::types::{AccountId, AssetId, CommandId, PrefixId, PurchaseId, Sequence, WorkOrderId};
use crate::venue::capture::{BalanceKey, CaptureKey};
use crate::venue::{ControlKey, TermsKey};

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

impl Piece {
    fn starts_profile(&self) -> bool {
        matches!(self.of, PieceKey::Profile(_)) && self.index == 0
    }
}

tagged! {
    /// The key of a value that is stored in pieces.
    #[derive(Copy, PartialOrd, Ord)]
    pub enum PieceKey {
        /// The [`ItemDetails`](crate::plants::records::ItemDetails) of an item.
        1 => Details(AssetId),
        /// A [`StockPolicy`](crate::command::StockPolicy).
        2 => Policy(PolicyKey),
        /// The [`Capacity`](crate::command::Capacity) of a work centre.
        3 => Capacity(WorkCentreKey),
        /// The [`Deviation`](crate::plants::records::Deviation)s of a work order.
        4 => Deviations(WorkOrderId),
        /// The [`Profile`](crate::books::Profile) of an account.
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
        /// `plants/origins.rs`.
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
        /// A block of expired lots. See `plants/expired_lots.rs`.
        24 => ExpiredLots(BlockKey),
        /// The [`AssetTerms`](crate::books::AssetTerms) of a balance.
        30 => AssetTerms(BalanceKey),
        /// What was refunded of a hold while it was open.
        31 => EarlyRefund(CommandId),
        /// The event from which early refunds are kept. The key's number is zero.
        32 => EarlyRefundsSince(u8),
        /// The name prefixes to which an account is local. See `books/tenants.rs`.
        33 => LocalAccount(AccountId),
        /// The last event that changed the type of a named account. The key's number is zero.
        34 => LastTypeChange(u8),
        /// The demand lines of a receiver's deliveries. See `plants/allocations.rs`.
        35 => Allocations(ReceiverKey),
        /// Marks an offset account. See `books/goods.rs`.
        40 => OffsetAccount(AccountId),
    }
}

/// A piece in memory.
#[derive(Debug)]
enum StoredPiece {
    /// An encoded [`Piece`].
    Encoded(Box<[u8]>),
    /// The first piece of the profile of the account in this slot.
    ProfileOf(Slot),
}

/// All stored pieces.
#[derive(Debug)]
pub struct Pieces {
    entries: Slab<StoredPiece>,
    /// The encoded pieces, by the encoding of their value's key and their index.
    by_key: Index,
    /// Reusable buffers for a value and for one of its pieces.
    buffers: [Vec<u8>; 2],
}

impl Pieces {
    pub fn new(seed: HashSeed) -> Self {
        Self { entries: Slab::default(), by_key: Index::new(seed), buffers: Default::default() }
    }

    /// Returns the occupied slots.
    pub fn slots(&self) -> impl Iterator<Item = Slot> {
        self.entries.iter().map(|(slot, _)| slot)
    }

    fn encoded(&self, slot: Slot) -> &[u8] {
        match &self.entries[slot] {
            StoredPiece::Encoded(bytes) => bytes,
            StoredPiece::ProfileOf(_) => unreachable!("the index has only encoded pieces"),
        }
    }

    fn find(&self, key: &[u8]) -> Option<Slot> {
        self.by_key.find(key, |slot| self.encoded(slot).starts_with(key))
    }

    fn restore(&mut self, slot: Slot, piece: &Piece) {
        let mut key = Vec::new();
        encode_key(piece.of, piece.index, &mut key);
        self.by_key.insert(&key[..], slot);
        self.entries.restore(slot, StoredPiece::Encoded(piece.to_bytes().into()));
    }
}

/// Appends the first two fields of a [`Piece`].
fn encode_key(of: PieceKey, index: u32, out: &mut Vec<u8>) {
    of.encode(out);
    index.encode(out);
}

fn read<V: Decode>(bytes: &[u8]) -> Result<V, String> {
    V::from_bytes(bytes).map_err(|error| error.to_string())
}

impl Ledger {
    /// Stores a value, replacing the previous one. `None` deletes it.
    pub(crate) fn put_pieces(&mut self, of: PieceKey, value: Option<&impl Encode>) {
        self.put_pieces_from(0, of, &|out| value.into_iter().for_each(|value| optional::put_last(value, out)));
    }

    /// Replaces an account's profile.
    pub(crate) fn put_profile(&mut self, account: Slot, profile: Profile) {
        let first_piece = self.accounts[account].profile.as_ref().map(|entry| entry.first_piece);
        let first_piece = first_piece.inspect(|slot| self.touch(Table::Piece, *slot));
        let first_piece = first_piece.unwrap_or_else(|| self.add_piece(StoredPiece::ProfileOf(account)));
        self.put_pieces_from(1, PieceKey::Profile(self.accounts[account].account.id), &|out| profile.encode(out));
        self.set_profile(account, profile, first_piece);
    }

    fn put_pieces_from(&mut self, first: u32, of: PieceKey, encode: &dyn Fn(&mut Vec<u8>)) {
        let [mut value, mut piece] = std::mem::take(&mut self.pieces.buffers);
        value.clear();
        encode(&mut value);
        let mut chunks = value.chunks(PIECE_BYTES).skip(first as usize);
        for index in first.. {
            piece.clear();
            encode_key(of, index, &mut piece);
            match (self.pieces.find(&piece), chunks.next()) {
                (slot, Some(bytes)) => self.put_piece(slot, &mut piece, bytes),
                (Some(slot), None) => {
                    self.touch(Table::Piece, slot);
                    self.pieces.by_key.remove(&piece[..], slot);
                    self.pieces.entries.remove(slot);
                }
                (None, None) => break,
            }
        }
        self.pieces.buffers = [value, piece];
    }

    /// Stores one piece. `piece` has its encoded key, and `slot` its previous version.
    fn put_piece(&mut self, slot: Option<Slot>, piece: &mut Vec<u8>, bytes: &[u8]) {
        let key_len = piece.len();
        (bytes.len() as u32).encode(piece);
        piece.extend_from_slice(bytes);
        match slot {
            Some(slot) if self.pieces.encoded(slot) == &piece[..] => {}
            Some(slot) => {
                self.touch(Table::Piece, slot);
                self.pieces.entries[slot] = StoredPiece::Encoded(piece[..].into());
            }
            None => {
                let slot = self.add_piece(StoredPiece::Encoded(piece[..].into()));
                self.pieces.by_key.insert(&piece[..key_len], slot);
            }
        }
    }

    fn add_piece(&mut self, piece: StoredPiece) -> Slot {
        let slot = self.pieces.entries.insert(piece);
        self.touch_new(Table::Piece, slot);
        slot
    }

    /// Appends the record of a piece, unless the slot is empty.
    pub(super) fn encode_piece(&self, slot: Slot, out: &mut Vec<u8>) {
        let Some(piece) = self.pieces.entries.get(slot) else { return };
        out.push(RECORD_VERSION);
        match piece {
            StoredPiece::Encoded(bytes) => out.extend_from_slice(bytes),
            StoredPiece::ProfileOf(account) => {
                let entry = &self.accounts[*account];
                let mut bytes = Vec::with_capacity(PIECE_BYTES);
                entry.profile().expect("a profile is never removed").encode(&mut bytes);
                bytes.truncate(PIECE_BYTES);
                Piece { of: PieceKey::Profile(entry.account.id), index: 0, bytes }.encode(out);
            }
        }
    }

    /// Reassembles the values from their pieces. The accounts, markets and orders must have been restored.
    pub(super) fn restore_pieces(&mut self, source: &mut dyn RecordSource) -> Result<(), RestoreError> {
        let mut deferred = Vec::new();
        for_each_batch(source, Table::Piece, |rows: Vec<(Slot, Piece)>| {
            for (_, piece) in &rows {
                if let PieceKey::Profile(account) = piece.of {
                    self.accounts.prefetch(account);
                }
            }
            for (slot, piece) in rows {
                if piece.starts_profile() && piece.bytes.len() < PIECE_BYTES {
                    self.restore_value(piece.of, slot, &piece.bytes)
                        .map_err(|it| restore_error(Table::Piece, slot, it))?;
                } else {
                    deferred.push((slot, piece));
                }
            }
            Ok(())
        })?;
        deferred.sort_unstable_by_key(|(_, piece)| (piece.of, piece.index));
        for pieces in deferred.chunk_by(|one, next| one.1.of == next.1.of) {
            let (first, Piece { of, .. }) = pieces[0];
            if !(0..).zip(pieces).all(|(index, (_, piece))| piece.index == index) {
                return Err(restore_error(Table::Piece, first, "a piece of the same value is missing or duplicated"));
            }
            let bytes: Vec<u8> = pieces.iter().flat_map(|(_, piece)| &piece.bytes).copied().collect();
            self.restore_value(of, first, &bytes).map_err(|reason| restore_error(Table::Piece, first, reason))?;
        }
        for (slot, piece) in deferred.into_iter().filter(|(_, piece)| !piece.starts_profile()) {
            self.pieces.restore(slot, &piece);
        }
        self.pieces.entries.find_free_slots();
        self.index_restored_names()
    }

    fn restore_value(&mut self, of: PieceKey, first_piece: Slot, bytes: &[u8]) -> Result<(), String> {
        let production = &mut self.production;
        match of {
            PieceKey::Details(asset) => _ = production.details.insert(asset, read(bytes)?),
            PieceKey::Allocations(key) => _ = production.allocations.replace(key, read(bytes)?),
            PieceKey::Policy(key) => _ = production.policies.insert(key, read(bytes)?),
            PieceKey::Capacity(key) => _ = production.capacities.insert(key, read(bytes)?),
            PieceKey::Deviations(order) => _ = production.deviations.insert(order, read(bytes)?),
            PieceKey::Profile(account) => {
                let account = self.restore_profile(account, read(bytes)?, first_piece).map_err(|it| it.code())?;
                self.pieces.entries.restore(first_piece, StoredPiece::ProfileOf(account));
            }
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
            PieceKey::LastTypeChange(_) => self.names.last_type_change = Some(read(bytes)?),
            PieceKey::LocalAccount(id) => self.local_accounts.insert(id, &read(bytes)?),
            PieceKey::OffsetAccount(id) => self.restore_offset_account(id)?,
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

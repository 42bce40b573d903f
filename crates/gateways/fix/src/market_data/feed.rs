//! Follows a market's book across failovers, and exposes only complete states. A node catches up with the leader before
//! it opens a stream, so the states never go back in time.

use counterfoil_client::api::stream_book_response::Update as StreamMessage;
use counterfoil_client::{Client, ClientError, Feed, api};

use super::book::BookSide;

/// A market's book and phase.
#[derive(Debug)]
pub struct MarketState {
    /// The sides that the subscriber requested.
    pub sides: Vec<BookSide>,
    pub phase: api::Phase,
    /// The last trade price; 0 if there is none.
    pub last_price: u64,
    /// The sequence of the last event that the state includes.
    pub sequence: u64,
    /// Whether the last message was a part of a snapshot, but not its last.
    in_snapshot: bool,
}

impl MarketState {
    const fn new(sides: Vec<BookSide>) -> Self {
        Self { sides, phase: api::Phase::Unspecified, last_price: 0, sequence: 0, in_snapshot: false }
    }

    /// Returns `true` if the state is now complete, and `false` if the next message continues this one.
    fn apply(&mut self, message: &StreamMessage) -> bool {
        let (bids, asks, continues) = match message {
            StreamMessage::Snapshot(snapshot) => {
                let sequence = snapshot.position.map_or(0, |position| position.sequence);
                // At the same sequence, this is another part of the same book, whichever node sent it.
                if !self.in_snapshot || sequence > self.sequence {
                    self.sides.iter_mut().for_each(BookSide::clear);
                }
                (self.sequence, self.phase, self.last_price) = (sequence, snapshot.phase(), snapshot.last_price);
                self.in_snapshot = snapshot.continues;
                (&snapshot.bids, &snapshot.asks, snapshot.continues)
            }
            StreamMessage::Change(change) => {
                if change.phase() != api::Phase::Unspecified {
                    self.phase = change.phase();
                }
                if change.last_price > 0 || change.last_price_cleared {
                    self.last_price = change.last_price;
                }
                self.sequence = change.sequence;
                (&change.bids, &change.asks, change.continues)
            }
        };
        self.sides.iter_mut().for_each(|side| side.apply(bids, asks));
        !continues
    }
}

/// A stream of the states of one market.
#[derive(Debug)]
pub struct BookFeed {
    feed: Feed<api::StreamBookRequest>,
    state: MarketState,
}

impl BookFeed {
    pub fn new(client: &Client, market_id: u32, sides: Vec<BookSide>) -> Self {
        Self { feed: client.feed(api::StreamBookRequest { market_id, depth: 0 }), state: MarketState::new(sides) }
    }

    /// Waits for the next state.
    pub async fn next(&mut self) -> Result<&mut MarketState, ClientError> {
        loop {
            let Some(message) = self.feed.next().await?.update else { continue };
            if self.state.apply(&message) {
                return Ok(&mut self.state);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::book::{Action, Side};
    use super::*;

    fn levels(levels: &[(u64, u64)]) -> Vec<api::BookLevel> {
        levels.iter().map(|&(price, quantity)| api::BookLevel { price, quantity, order_count: 1 }).collect()
    }

    fn snapshot(sequence: u64, asks: &[(u64, u64)], continues: bool) -> StreamMessage {
        let position = Some(api::Position { sequence, ..Default::default() });
        StreamMessage::Snapshot(api::GetBookResponse { asks: levels(asks), position, continues, ..Default::default() })
    }

    fn updates(state: &mut MarketState) -> Vec<(Action, u64)> {
        state.sides[0].publish().iter().map(|update| (update.action, update.level.price)).collect()
    }

    /// Returns a published book with the prices 1, 2 and 3 at sequence 10.
    fn state() -> MarketState {
        let mut state = MarketState::new(vec![BookSide::new(Side::Offer, None)]);
        assert!(!state.apply(&snapshot(10, &[(1, 5), (2, 5)], true)));
        assert!(state.apply(&snapshot(10, &[(3, 5)], false)));
        assert_eq!(updates(&mut state).len(), 3);
        state
    }

    #[test]
    fn the_snapshot_after_a_failover_yields_only_the_differences() {
        let mut state = state();
        state.apply(&snapshot(20, &[(2, 5), (3, 6), (4, 5)], false));
        assert_eq!(updates(&mut state), [(Action::Delete, 1), (Action::Change, 3), (Action::New, 4)]);
    }

    #[test]
    fn an_interrupted_snapshot_or_change_leaves_no_trace() {
        let change = api::BookChange { sequence: 20, asks: levels(&[(1, 0)]), continues: true, ..Default::default() };
        for interrupted in [snapshot(15, &[(7, 5)], true), StreamMessage::Change(change)] {
            let mut state = state();
            assert!(!state.apply(&interrupted));
            assert!(state.apply(&snapshot(20, &[(3, 5)], false)));
            assert_eq!(updates(&mut state), [(Action::Delete, 1), (Action::Delete, 2)]);
        }
    }
}

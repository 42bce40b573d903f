//! Follows a market's book across failovers, and exposes only complete states that move forward in time.

use std::time::Duration;

use counterfoil_client::api::stream_book_response::Update as StreamMessage;
use counterfoil_client::{Client, ClientError, Feed, api};

use super::book::BookSide;

/// The delay before requesting another snapshot from a node that lags.
const STALE_RETRY_DELAY: Duration = Duration::from_millis(100);

/// The result of applying a message of the book stream.
#[derive(Debug, PartialEq, Eq)]
enum Outcome {
    /// The state is the ledger's at its sequence.
    Complete,
    /// The next message continues this one.
    Partial,
    /// The snapshot is older than the state, and was ignored.
    Stale,
}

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
    const fn new(sides: Vec<BookSide>, sequence: u64) -> Self {
        Self { sides, phase: api::Phase::Unspecified, last_price: 0, sequence, in_snapshot: false }
    }

    fn apply(&mut self, message: &StreamMessage) -> Outcome {
        let (bids, asks, continues) = match message {
            StreamMessage::Snapshot(snapshot) => {
                let sequence = snapshot.position.map_or(0, |position| position.sequence);
                if sequence < self.sequence {
                    return Outcome::Stale;
                }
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
        if continues { Outcome::Partial } else { Outcome::Complete }
    }
}

/// A stream of the states of one market.
#[derive(Debug)]
pub struct BookFeed {
    client: Client,
    request: api::StreamBookRequest,
    feed: Feed<api::StreamBookRequest>,
    state: MarketState,
}

impl BookFeed {
    /// Creates a feed whose first state includes at least the event `sequence`.
    pub fn new(client: &Client, market_id: u32, sides: Vec<BookSide>, sequence: u64) -> Self {
        let (request, state) = (api::StreamBookRequest { market_id }, MarketState::new(sides, sequence));
        Self { client: client.clone(), request, feed: client.feed(request), state }
    }

    /// Waits for the next state.
    pub async fn next(&mut self) -> Result<&mut MarketState, ClientError> {
        loop {
            let Some(message) = self.feed.next().await?.update else { continue };
            match self.state.apply(&message) {
                Outcome::Complete => return Ok(&mut self.state),
                Outcome::Partial => {}
                // The stream of a quiet market would not show when the node has caught up, so start a new one.
                Outcome::Stale => {
                    self.feed = self.client.feed(self.request);
                    tokio::time::sleep(STALE_RETRY_DELAY).await;
                }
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
        let mut state = MarketState::new(vec![BookSide::new(Side::Offer, None)], 10);
        assert_eq!(state.apply(&snapshot(10, &[(1, 5), (2, 5)], true)), Outcome::Partial);
        assert_eq!(state.apply(&snapshot(10, &[(3, 5)], false)), Outcome::Complete);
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
    fn the_snapshot_of_a_lagging_node_is_ignored() {
        let mut state = state();
        assert_eq!(state.apply(&snapshot(9, &[(7, 5)], false)), Outcome::Stale);
        assert_eq!(updates(&mut state), []);
    }

    #[test]
    fn an_interrupted_snapshot_or_change_leaves_no_trace() {
        let change = api::BookChange { sequence: 20, asks: levels(&[(1, 0)]), continues: true, ..Default::default() };
        for interrupted in [snapshot(15, &[(7, 5)], true), StreamMessage::Change(change)] {
            let mut state = state();
            assert_eq!(state.apply(&interrupted), Outcome::Partial);
            assert_eq!(state.apply(&snapshot(20, &[(3, 5)], false)), Outcome::Complete);
            assert_eq!(updates(&mut state), [(Action::Delete, 1), (Action::Delete, 2)]);
        }
    }
}

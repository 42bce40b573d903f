//! Compares statements over several recorded days with a plain sort of the entries.

use std::collections::BTreeMap;

use super::*;
use crate::history::ReadFault;
use crate::query::accounting::reports::testing::{ACCOUNTS, Books, random_day};
use counterfoil_rng::Rng;

/// Each line's sequence, asset, amount and balance; and each asset's opening and closing balance.
type Summary = (Vec<(u64, u32, i64, i64)>, Vec<pb::StatementBalance>);

fn expected(books: &Books, query: &StatementQuery, balances: &[Balance]) -> Summary {
    let mut entries = books.entries.clone();
    entries.retain(|it| it.account == query.account && query.asset.is_none_or(|asset| asset == it.asset));
    entries.retain(|it| it.sequence <= query.pinned && it.day(query.is_effective) <= query.through);
    entries.sort_by_key(|it| it.day(query.is_effective));
    let zero = |it: &Balance| (it.asset, pb::StatementBalance { asset_id: it.asset.0, opening: 0, closing: 0 });
    let (mut lines, mut sums) = (Vec::new(), balances.iter().map(zero).collect::<BTreeMap<_, _>>());
    for entry in entries {
        let sum = sums.get_mut(&entry.asset).expect("the account has this balance");
        sum.closing += entry.amount;
        if entry.day(query.is_effective) < query.from {
            sum.opening += entry.amount;
        } else {
            lines.push((entry.sequence.0, entry.asset.0, entry.amount, sum.closing));
        }
    }
    (lines, sums.into_values().collect())
}

fn read_pages(
    reading: &HistoryReader,
    tables: &DatedTables,
    query: &StatementQuery,
    balances: &[Balance],
    (size, descending): (usize, bool),
) -> Result<Summary, ReadFault> {
    let viewer = Viewer::of(&Caller::anonymous())?;
    let corrections =
        if query.is_effective { Corrections::load(reading, tables, query)? } else { Corrections::default() };
    let pager = || Pager::new(reading, query, balances, &corrections, &viewer);
    let (mut all, mut after) = (Vec::new(), None);
    loop {
        let (lines, end) = pager().page(size, descending, after)?;
        assert!(lines.len() <= size);
        all.extend(lines.iter().map(|line| (line.sequence, line.asset_id, line.amount, line.balance)));
        let Some(end) = end else { break };
        after = Some(cursor(bookmark(end, query.pinned)));
    }
    if descending {
        all.reverse();
    }
    Ok((all, pager().period_balances()?))
}

/// With 200 assets, the postings are found by a journal scan instead of through their chains.
#[tokio::test]
async fn pages_match_the_sorted_entries() {
    let mut rng = Rng::new(1);
    for (assets, volumes, rounds, sizes) in
        [(2, 0, 40, &[1, 7, 1_000][..]), (2, 4, 10, &[7, 1_000]), (200, 0, 8, &[100])]
    {
        let books = Books::with_volumes(&mut rng, assets, volumes);
        let tables = DatedTables::default();
        for _ in 0..rounds {
            let days = [random_day(&mut rng), random_day(&mut rng)];
            let query = StatementQuery {
                account: AccountId(rng.between(1, ACCOUNTS)),
                asset: rng.chance(25).then_some(AssetId(1)),
                from: if rng.chance(70) { days[0].min(days[1]) } else { Day(i32::MIN) },
                through: if rng.chance(70) { days[0].max(days[1]) } else { Day(i32::MAX) },
                is_effective: rng.chance(75),
                pinned: if rng.chance(50) { books.last } else { Sequence(rng.between(1, books.last.0)) },
            };
            let mut balances = books.balances.clone();
            balances.retain(|it| it.account == query.account && query.asset.is_none_or(|asset| asset == it.asset));
            let (expected, page) = (expected(&books, &query, &balances), (*rng.pick(sizes), rng.chance(50)));
            let tables = tables.clone();
            let found = books.history.read(move |reading| read_pages(reading, &tables, &query, &balances, page)).await;
            assert_eq!(found, Ok(expected), "{query:?} {page:?}");
        }
    }
}

/// The archived records are dated at most two days after the last recorded day.
#[tokio::test]
async fn a_recent_statement_does_not_read_the_archive() {
    for assets in [2, 200] {
        let books = Books::with_volumes(&mut Rng::new(4), assets, 4);
        let (account, today) = (AccountId(1), Day::of(books.store.ledger().time()));
        let mut balances = books.balances.clone();
        balances.retain(|it| it.account == account);
        for (from, is_effective) in [(Day(today.0 - 2), false), (Day(today.0 + 3), true)] {
            let (through, pinned) = (Day(i32::MAX), books.last);
            let query = StatementQuery { account, asset: None, from, through, is_effective, pinned };
            for page in [(100, false), (100, true)] {
                let (expected, balances) = (expected(&books, &query, &balances), balances.clone());
                let tables = DatedTables::default();
                let found =
                    books.history.read(move |reading| read_pages(reading, &tables, &query, &balances, page)).await;
                assert_eq!(found, Ok(expected), "{query:?}");
                assert_eq!(books.store.requests(), 0, "{query:?}");
            }
        }
    }
}

#[tokio::test]
async fn forged_cursor_stays_within_the_period() {
    let mut rng = Rng::new(2);
    let books = Books::random(&mut rng, 1);
    let (account, day, pinned) = (books.balances[0].account, books.entries[0].day(false), books.last);
    let query = StatementQuery { account, asset: None, from: day, through: day, is_effective: true, pinned };
    let balances = [books.balances[0]];
    let (allowed, _) = expected(&books, &query, &balances);
    let read = move |reading: &HistoryReader| {
        let (viewer, corrections) =
            (Viewer::of(&Caller::anonymous())?, Corrections::load(reading, &DatedTables::default(), &query)?);
        let extremes = [0, 1, day.0 as u64, i32::MAX as u64, 1 << 31, u64::MAX];
        let mut all = Vec::new();
        for _ in 0..200 {
            let forged = cursor(Bookmark { pinned, cursor: [(); 3].map(|()| *rng.pick(&extremes)) });
            let mut pager = Pager::new(reading, &query, &balances, &corrections, &viewer);
            all.extend(pager.page(3, rng.chance(50), Some(forged))?.0);
        }
        Ok(all)
    };
    let lines = books.history.read(read).await.expect("no cursor causes an error");
    assert!(!lines.is_empty());
    assert!(lines.iter().all(|line| allowed.contains(&(line.sequence, line.asset_id, line.amount, line.balance))));
}

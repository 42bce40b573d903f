//! Arranges a page of accounts as a tree by name segments, and renders tables of accounts with their balances.

use std::collections::BTreeMap;

use counterfoil_client::accounting::account_type;
use counterfoil_proto::v1 as pb;
use maud::{Html, html};
use tonic::Status;

use crate::api::assets::Assets;
use crate::api::client::ApiClient;
use crate::view::accounts::{SEPARATOR, named_link, prefix_link, prefixes, state};

/// The maximum number of balances shown in a row.
const BALANCES_SHOWN: usize = 4;
/// The deepest indentation. Deeper rows would leave no room for their names.
const INDENT_MAX: usize = 8;

/// Settled balances as credits minus debits, by asset.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub struct Sums {
    pub by_asset: BTreeMap<u32, i128>,
    /// Whether some accounts or assets are missing from the sums.
    pub is_partial: bool,
}

impl Sums {
    fn add(&mut self, account: &pb::AccountBalances) {
        for balance in &account.balances {
            *self.by_asset.entry(balance.asset_id).or_default() += i128::from(balance.posted);
        }
    }

    fn not_zero(&self) -> impl Iterator<Item = (u32, i128)> {
        self.by_asset.iter().map(|(asset, sum)| (*asset, *sum)).filter(|(_, sum)| *sum != 0)
    }
}

/// What a row describes.
#[derive(Debug)]
pub enum Subject<'a> {
    Account(&'a pb::Account),
    /// All accounts at or below a name prefix.
    Group(&'a str),
    /// All accounts without a name.
    Unnamed,
}

/// A row of a table of accounts.
#[derive(Debug)]
pub struct Row<'a> {
    pub subject: Subject<'a>,
    /// The part of the name to display.
    pub label: &'a str,
    pub indent: usize,
    /// The balances; `None` for a group whose subtotal is unknown.
    pub sums: Option<Sums>,
}

impl<'a> Row<'a> {
    /// Returns the row of one account, labelled with its whole name.
    pub fn of(entry: &'a pb::AccountBalances) -> Option<Self> {
        let account = entry.account.as_ref()?;
        let mut sums = Sums { is_partial: entry.balances_truncated, ..Sums::default() };
        sums.add(entry);
        Some(Self { subject: Subject::Account(account), label: &account.name, indent: 0, sums: Some(sums) })
    }
}

/// Whether a list of accounts continues on other pages.
#[derive(Debug, Clone, Copy)]
pub struct Continues {
    pub before: bool,
    pub after: bool,
}

fn is_below(name: &str, prefix: &str) -> bool {
    name.strip_prefix(prefix).is_some_and(|rest| rest.starts_with(SEPARATOR))
}

/// Arranges accounts in name order as a tree, and omits its first `skipped` levels. A group has a subtotal only if all
/// its accounts are certain to be on this page.
pub fn arrange(accounts: &[pb::AccountBalances], skipped: usize, continues: Continues) -> Vec<Row<'_>> {
    let mut rows: Vec<Row<'_>> = Vec::new();
    // The groups that contain the current account, outermost first, with the indexes of their rows.
    let mut open: Vec<(&str, usize)> = Vec::new();
    for (index, entry) in accounts.iter().enumerate() {
        let Some(row) = Row::of(entry) else { continue };
        let (name, next) = (row.label, accounts.get(index + 1).and_then(|next| next.account.as_ref()));
        let has_children = next.is_some_and(|next| is_below(&next.name, name));
        open.retain(|(prefix, _)| is_below(name, prefix));
        for (prefix, label) in prefixes(name).skip(skipped + open.len()) {
            if prefix != name || has_children {
                let sums = (index > 0 || !continues.before).then(Sums::default);
                rows.push(Row { subject: Subject::Group(prefix), label, indent: open.len(), sums });
                open.push((prefix, rows.len() - 1));
            }
        }
        let is_unknown = entry.balances_truncated || (next.is_none() && continues.after);
        for (_, group) in &open {
            match &mut rows[*group].sums {
                Some(sums) if !is_unknown => sums.add(entry),
                sums => *sums = None,
            }
        }
        rows.push(Row { label: name.rsplit(SEPARATOR).next().unwrap_or(name), indent: open.len(), ..row });
    }
    rows
}

/// Renders rows as a table.
///
/// # Errors
/// Returns the API's error if fetching an asset fails.
pub async fn table(client: &ApiClient, rows: &[Row<'_>]) -> Result<Html, Status> {
    let mut ids = Vec::new();
    for sums in rows.iter().filter_map(|row| row.sums.as_ref()) {
        ids.extend(sums.not_zero().take(BALANCES_SHOWN).map(|(asset, _)| asset));
    }
    let assets = client.assets(ids).await?;
    Ok(html! {
        div.table {
            table.lists {
                thead {
                    tr {
                        th { "Account" }
                        th.wide { "Number" }
                        th.wide { "Type" }
                        th.number { "Debit balance" }
                        th.number { "Credit balance" }
                    }
                }
                tbody {
                    @for row in rows { (render(row, &assets)) }
                }
            }
        }
    })
}

fn render(row: &Row<'_>, assets: &Assets) -> Html {
    let account = if let Subject::Account(account) = row.subject { Some(account) } else { None };
    let name = match row.subject {
        Subject::Account(account) => named_link(account.account_id, row.label),
        Subject::Group(prefix) => prefix_link(prefix, row.label),
        Subject::Unnamed => html! { a href="/accounts?view=unnamed" { "Accounts without a name" } },
    };
    html! {
        tr.group[account.is_none()] {
            td.name {
                div.indented {
                    @for _ in 0..row.indent.min(INDENT_MAX) { i {} }
                    span {
                        (name)
                        @if let Some(account) = account.filter(|it| it.state() != pb::AccountState::Active) {
                            " " (state(account))
                        }
                    }
                }
            }
            td.wide.quiet { @if let Some(account) = account { (account.account_id) } }
            td.wide { @if let Some(account) = account { (kind(account)) } }
            @if let Some(sums) = &row.sums { (balance_cells(sums, assets)) } @else { td {} td {} }
        }
    }
}

fn kind(account: &pb::Account) -> String {
    match (account.r#type, account.issuer, account.restricted) {
        (0, true, _) => "issuer".to_owned(),
        (0, _, true) => "restricted".to_owned(),
        (kind, ..) => account_type(kind),
    }
}

fn balance_cells(sums: &Sums, assets: &Assets) -> Html {
    let (debits, credits): (Vec<_>, Vec<_>) = sums.not_zero().take(BALANCES_SHOWN).partition(|(_, sum)| *sum < 0);
    let has_more = sums.is_partial || sums.not_zero().nth(BALANCES_SHOWN).is_some();
    html! {
        td.number {
            @for (asset, sum) in debits { div { (assets.sum(asset, -sum)) } }
        }
        td.number {
            @for (asset, sum) in credits { div { (assets.sum(asset, sum)) } }
            @if has_more { div.quiet { "and other assets" } }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns one line per row: the indentation, the label, a colon for a group, and the balance.
    fn outline(accounts: &[(&str, i64)], skipped: usize, before: bool, after: bool) -> Vec<String> {
        let entry = |&(name, posted): &(&str, i64)| pb::AccountBalances {
            account: Some(pb::Account { name: name.to_owned(), ..Default::default() }),
            balances: vec![pb::Balance { asset_id: 1, posted, ..Default::default() }],
            balances_truncated: false,
        };
        let accounts: Vec<_> = accounts.iter().map(entry).collect();
        let line = |row: &Row<'_>| {
            let mark = if matches!(row.subject, Subject::Group(_)) { ":" } else { "" };
            let sum = row.sums.as_ref().map_or_else(|| "?".to_owned(), |sums| sums.by_asset[&1].to_string());
            format!("{}{}{mark} {sum}", "-".repeat(row.indent), row.label)
        };
        arrange(&accounts, skipped, Continues { before, after }).iter().map(line).collect()
    }

    #[test]
    fn groups_have_the_subtotals_of_their_accounts() {
        let accounts = [("a", 1), ("a:b:c", 2), ("a:b:d", -7), ("a:e", 8), ("ab", 16)];
        assert_eq!(outline(&accounts, 0, false, false), ["a: 4", "-a 1", "-b: -5", "--c 2", "--d -7", "-e 8", "ab 16"]);
        assert_eq!(outline(&accounts[1..3], 1, false, false), ["b: -5", "-c 2", "-d -7"]);
    }

    #[test]
    fn a_group_that_may_continue_on_another_page_has_no_subtotal() {
        let accounts = [("a:x", 1), ("b:x", 2), ("b:y", 4), ("c:x", 8)];
        assert_eq!(outline(&accounts, 0, true, true), ["a: ?", "-x 1", "b: 6", "-x 2", "-y 4", "c: ?", "-x 8"]);
    }

    #[test]
    fn subtotals_do_not_overflow() {
        let lines = outline(&[("a:x", i64::MAX), ("a:y", i64::MAX)], 0, false, false);
        assert_eq!(lines[0], format!("a: {}", 2 * i128::from(i64::MAX)));
    }
}

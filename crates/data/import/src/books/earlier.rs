//! Compares a file's transactions with those that earlier imports with the same label recorded.

use std::collections::{HashMap, HashSet};
use std::path::Path;

use counterfoil_client::{Client, api};
use counterfoil_core::types::CommandId;

use super::keys::{Identity, LABEL_KEY};
use super::notes::listed;
use super::transactions::{Transaction, digest};
use crate::error::ImportError;

/// The result of the comparison.
#[derive(Debug, Default)]
struct Comparison {
    /// Whether the ledger has each of the file's transactions.
    is_imported: Vec<bool>,
    /// The file's transactions whose id the ledger has with other content.
    changed: Vec<usize>,
    /// Descriptions of the ledger's transactions that the file may have in a changed form.
    missing: Vec<String>,
    /// The digests of the ledger's transactions whose ids the file does not have.
    others: HashSet<CommandId>,
}

/// Returns the transactions that have legs and that the ledger does not have yet. Fails if a transaction may be a changed
/// version of one that the ledger has.
pub async fn remove_imported(
    client: &Client,
    transactions: Vec<Transaction>,
    path: &Path,
    label: &str,
) -> Result<Vec<Transaction>, ImportError> {
    let Comparison { is_imported, mut changed, missing, others } = compare(client, &transactions, label).await?;
    let advice = "The ledger cannot change a transaction: restore its rows, and add a correcting transaction. If the \
                  file holds only other transactions, give it its own --label. Nothing was changed";
    let path = path.display();
    if !changed.is_empty() {
        changed.sort_unstable();
        let describe = |it: &Transaction| format!("{} (line {})", it.identity.id().unwrap_or_default(), it.line);
        let changed = listed(changed.into_iter().map(|index| describe(&transactions[index])), ", ");
        return Err(ImportError::Invalid(format!(
            "{path}: these transactions differ from those imported with the same ids and the label {label:?}: \
             {changed}. {advice}"
        )));
    }
    let new: Vec<Transaction> = transactions
        .into_iter()
        .zip(is_imported)
        .filter_map(|(it, is_imported)| (!is_imported && !it.legs.is_empty()).then_some(it))
        .collect();
    if !missing.is_empty() && !new.is_empty() {
        return Err(ImportError::Invalid(format!(
            "{path}: these transactions were imported with the label {label:?}, but are changed or missing in this \
             file: {}. Without ids, they cannot be distinguished from the new transactions (lines {}). {advice}",
            listed(missing, ", "),
            listed(new.iter().map(|it| it.line), ", "),
        )));
    }
    let renumbered = listed(new.iter().filter(|it| others.contains(&it.digest)).map(|it| it.line), ", ");
    if !renumbered.is_empty() {
        return Err(ImportError::Invalid(format!(
            "{path}: the transactions on lines {renumbered} were imported with the label {label:?} and other ids. \
             Restore their ids or, if they are new, give the file its own --label. Nothing was changed"
        )));
    }
    Ok(new)
}

async fn compare(client: &Client, transactions: &[Transaction], label: &str) -> Result<Comparison, ImportError> {
    let indexes: HashMap<&Identity, usize> = transactions.iter().map(|it| &it.identity).zip(0..).collect();
    let all_have_ids = transactions.iter().all(|it| it.identity.id().is_some());
    let mut comparison = Comparison { is_imported: vec![false; transactions.len()], ..Comparison::default() };
    let request = api::ListTransactionsRequest {
        metadata_key: LABEL_KEY.to_owned(),
        metadata_value: label.to_owned(),
        ..api::ListTransactionsRequest::default()
    };
    let mut pages = client.pages(request);
    while let Some(response) = pages.next().await? {
        for earlier in response.transactions.iter().filter(|it| it.state() == api::TransactionState::Posted) {
            let Some(identity) = Identity::of_key(&earlier.key, label) else { continue };
            match indexes.get(&identity) {
                Some(&index) if digest_of(earlier) == transactions[index].digest => {
                    comparison.is_imported[index] = true
                }
                Some(&index) => comparison.changed.push(index),
                None if all_have_ids && identity.id().is_some() => _ = comparison.others.insert(digest_of(earlier)),
                None => comparison.missing.push(format!("{} {:?}", earlier.effective_date, earlier.memo)),
            }
        }
    }
    Ok(comparison)
}

fn digest_of(earlier: &api::TransactionDetails) -> CommandId {
    let legs = earlier.legs.iter().map(|leg| (&*leg.debit_account, &*leg.credit_account, leg.asset_id, leg.posted));
    digest([&earlier.effective_date, &earlier.memo, &earlier.reference], legs)
}

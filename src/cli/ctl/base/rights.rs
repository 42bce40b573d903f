//! Formats roles with their scopes.

use super::context::Context;
use super::words;
use crate::cli::table::word;
use crate::client::api;

impl Context {
    /// Formats permissions, one per line.
    pub async fn format_rights(&mut self, rights: &[api::Right], prefixes: &[api::NamePrefix]) -> String {
        let account = |right: &api::Right| match right.over {
            Some(api::right::Over::AccountId(id)) => Some(id),
            _ => None,
        };
        self.names.load_account_names(rights.iter().filter_map(account)).await;
        let mut output = Vec::new();
        for right in rights {
            output.push(self.format_right(right, prefixes).await);
        }
        output.join("\n")
    }

    /// Formats a permission as its role and scope. CSV and XLSX output identifies an account only by its number,
    /// because that text must not change between releases.
    async fn format_right(&mut self, right: &api::Right, prefixes: &[api::NamePrefix]) -> String {
        use api::right::Over;
        let over = match right.over {
            Some(Over::AccountId(id)) if self.is_for_spreadsheet() => format!("account {id}"),
            Some(Over::AccountId(id)) => format!("account {}", self.account_label(id).await),
            Some(Over::PrefixId(id)) => match prefixes.iter().find(|prefix| prefix.prefix_id == id) {
                Some(prefix) => format!("prefix {}", prefix.name_prefix),
                None => format!("prefix id {id}"),
            },
            Some(Over::MarketId(id)) => match self.names.market_by_id(id).await {
                Ok(market) => format!("market {}", market.market.symbol),
                Err(_) => format!("market {id}"),
            },
            Some(Over::PlantId(id)) => {
                format!("plant {}", self.names.plant_name(id).await.unwrap_or_else(|| id.to_string()))
            }
            Some(Over::SameAsPrincipalId(id)) => format!("what {} has", self.names.principal_name(id).await),
            Some(Over::Everything(_)) | None => "everything".to_owned(),
        };
        format!("{} over {over}", word(right.role().as_str_name(), "ROLE"))
    }

    /// Formats a rejection code, with the missing permission if there is one.
    pub async fn rejection_summary(&mut self, result: &api::CommandResult) -> String {
        let reason = words::rejection(result.rejection);
        match &result.right_missing {
            Some(right) => format!("{reason}: requires the role {}", self.format_right(right, &[]).await),
            None => reason,
        }
    }
}

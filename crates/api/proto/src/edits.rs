//! Builds parts of commands from query results. The server's operations and the Rust client share these functions.

use crate::v1 as pb;

impl pb::Item {
    /// Returns the command that reproduces the item's definition, with the rounded standard cost.
    #[must_use]
    pub fn definition(&self) -> pb::DefineItem {
        pb::DefineItem {
            asset_id: self.asset_id,
            source: self.source,
            lead_days: self.lead_days,
            lot_rule: self.lot_rule,
            safety_stock: self.safety_stock,
            reorder_point: self.reorder_point,
            standard_cost: self.standard_cost,
            currency_asset_id: self.currency_asset_id,
            lot_tracked: self.lot_tracked,
            phantom: self.phantom,
            clear: None,
        }
    }
}

impl pb::Units {
    /// Renames the stock unit, if a name is given, and removes all conversions or the named ones.
    pub fn edit(&mut self, stock_unit: Option<String>, remove_all: bool, remove: &[String]) {
        if let Some(name) = stock_unit {
            self.stock_unit = name;
        }
        self.conversions.retain(|it| !remove_all && !remove.iter().any(|unit| unit.eq_ignore_ascii_case(&it.unit)));
    }

    /// Adds a conversion, or changes the size of the unit that has its name.
    pub fn set_conversion(&mut self, conversion: pb::UnitConversion) {
        match self.conversions.iter_mut().find(|it| it.unit.eq_ignore_ascii_case(&conversion.unit)) {
            Some(existing) => existing.quantity = conversion.quantity,
            None => self.conversions.push(conversion),
        }
    }
}

impl pb::GetTransferResponse {
    /// Returns the transfer that reverses this one in full, or `None` if nothing was posted.
    #[must_use]
    pub fn reversal(&self) -> Option<pb::Transfer> {
        let transfer = self.transfer.clone().filter(|_| self.posted_amount > 0)?;
        Some(pb::Transfer {
            debit_account_id: transfer.credit_account_id,
            credit_account_id: transfer.debit_account_id,
            // The amount not yet reversed changes with the first attempt, so a retry would send a different command.
            amount: self.posted_amount,
            pending: false,
            expires_at: 0,
            ..transfer
        })
    }
}

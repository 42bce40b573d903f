//! The export schema: the one definition from which every sink, and docs/reference/export-schema.md, derive their tables.

/// The schema version of a new export. A version only adds tables. An export keeps the version that it started with,
/// because a table that it added later would miss the earlier events.
pub const SCHEMA_VERSION: u32 = 2;

/// The number of digits of a [`Type::Decimal`].
pub const DECIMAL_PRECISION: u32 = 38;

/// The number of decimal places of a [`Type::Decimal`], which is the largest scale that an asset can have. The largest
/// amount, 2^64 - 1 at scale 0, then has 32 digits, so every amount fits exactly.
pub const DECIMAL_SCALE: u32 = 12;

/// The number of digits of a [`Type::AccountId`].
pub const ACCOUNT_ID_PRECISION: u32 = 20;

/// The type of a column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Type {
    /// True or false.
    Boolean,
    /// A signed 64-bit integer.
    Integer,
    /// An unsigned 64-bit integer. It is stored as a decimal without a fraction, because SQL has no unsigned types.
    AccountId,
    /// An exact decimal.
    Decimal,
    /// UTF-8 text.
    Text,
    /// A JSON object.
    Json,
    /// A UTC time, in microseconds.
    Timestamp,
    /// A calendar date.
    Date,
}

/// A column of a table.
#[derive(Debug, Clone, Copy)]
pub struct Column {
    /// The name, in snake case.
    pub name: &'static str,
    /// The type.
    pub kind: Type,
    /// Whether a row may have no value.
    pub nullable: bool,
    /// The description in the manual.
    pub description: &'static str,
}

/// A table. Rows are only appended. Its first columns are `sequence`, `line`, `time` and `event`, and the first two are
/// its primary key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
#[allow(missing_docs, reason = "`description` documents the variants")]
pub enum Table {
    Assets,
    Markets,
    Accounts,
    Transactions,
    Postings,
    Orders,
    Trades,
    StockMovements,
    LotMovements,
    ValuePostings,
    MarketTerms,
    AccountGroups,
    AccountTerms,
    ForcedLegs,
}

impl Table {
    /// Every table. `table as usize` is a table's index in this list.
    pub const ALL: [Self; 14] = [
        Self::Assets,
        Self::Markets,
        Self::Accounts,
        Self::Transactions,
        Self::Postings,
        Self::Orders,
        Self::Trades,
        Self::StockMovements,
        Self::LotMovements,
        Self::ValuePostings,
        Self::MarketTerms,
        Self::AccountGroups,
        Self::AccountTerms,
        Self::ForcedLegs,
    ];

    /// Returns the schema version that added the table.
    #[must_use]
    pub fn since(self) -> u32 {
        if self < Self::LotMovements { 1 } else { 2 }
    }

    /// Returns the tables of a schema version.
    pub fn of_version(version: u32) -> impl Iterator<Item = Self> {
        Self::ALL.into_iter().filter(move |table| table.since() <= version)
    }

    /// Returns the table's name.
    #[must_use]
    pub const fn name(self) -> &'static str {
        self.definition().0
    }

    /// Returns the table's description in the manual.
    #[must_use]
    pub const fn description(self) -> &'static str {
        self.definition().1
    }

    /// Returns the table's columns.
    #[must_use]
    pub const fn columns(self) -> &'static [Column] {
        self.definition().2
    }

    const fn definition(self) -> Definition {
        match self {
            Self::Assets => ASSETS,
            Self::Markets => MARKETS,
            Self::Accounts => ACCOUNTS,
            Self::Transactions => TRANSACTIONS,
            Self::Postings => POSTINGS,
            Self::Orders => ORDERS,
            Self::Trades => TRADES,
            Self::StockMovements => STOCK_MOVEMENTS,
            Self::LotMovements => LOT_MOVEMENTS,
            Self::ValuePostings => VALUE_POSTINGS,
            Self::MarketTerms => MARKET_TERMS,
            Self::AccountGroups => ACCOUNT_GROUPS,
            Self::AccountTerms => ACCOUNT_TERMS,
            Self::ForcedLegs => FORCED_LEGS,
        }
    }
}

/// A table's name, description and columns.
type Definition = (&'static str, &'static str, &'static [Column]);

/// The number of columns that every table starts with.
pub const COMMON_COLUMNS: usize = 4;

/// Defines a table. `null` after a type makes the column nullable.
macro_rules! table {
    ($table:literal $about:literal $($name:ident: $kind:ident $($null:ident)? = $description:literal,)*) => {
        ($table, $about, &[
            table!(@sequence: Integer = "The sequence of the event."),
            table!(@line: Integer = "The row's number among the event's rows in this table, starting at 1."),
            table!(@time: Timestamp = "The ledger's time of the event."),
            table!(@event: Text = "The kind of event: the name of its field in the API's `Event`, such as `transferred`."),
            $(table!(@$name: $kind $($null)? = $description),)*
        ])
    };
    (@$name:ident: $kind:ident null = $description:literal) => {
        Column { nullable: true, ..table!(@$name: $kind = $description) }
    };
    (@$name:ident: $kind:ident = $description:literal) => {
        Column { name: stringify!($name), kind: Type::$kind, nullable: false, description: $description }
    };
}

const ASSETS: Definition = table! {
    "assets" "One row for each asset."
    asset_id: Integer = "The asset's id.",
    asset: Text = "The asset's code, such as `USD`.",
    scale: Integer = "The number of decimal places, 0 to 12.",
    kind: Text = "`currency`, `security`, `material` or `product`.",
};

const MARKETS: Definition = table! {
    "markets" "One row for each market."
    market_id: Integer = "The market's id.",
    market: Text = "The market's symbol, such as `AAPL/USD`.",
    base_asset_id: Integer = "The asset that is traded.",
    base_asset: Text = "Its code.",
    quote_asset_id: Integer = "The asset of prices, notionals and fees.",
    quote_asset: Text = "Its code.",
};

const ACCOUNTS: Definition = table! {
    "accounts" "One row each time an account is created (`account_created`), described (`account_described`) or changes \
    its state (`account_state_set`). A column that the event does not set is null."
    account_id: AccountId = "The account's number.",
    account: Text null = "The account's name.",
    state: Text null = "`active`, `frozen`, `debits_frozen`, `credits_frozen` or `closed`.",
    issuer: Boolean null = "Whether the account may go below zero in every asset.",
    restricted: Boolean null = "Whether the account may receive only allowed assets.",
    user_data: Text null = "Application-defined data, in hexadecimal.",
    account_type: Text null = "`asset`, `liability`, `equity`, `revenue` or `expense`.",
    metadata: Json null = "All of the account's metadata after an `account_described` event.",
};

const TRANSACTIONS: Definition = table! {
    "transactions" "One row for each change to a transfer, or to a leg of a transaction. A reversal is a new transaction \
    in the opposite direction. The rows whose `change` is `posted`, `captured` or `settled` moved their `amount`."
    transaction_id: Text = "The id of the transaction or transfer, in hexadecimal.",
    leg: Integer = "The leg's number, starting at 1. A transfer has one leg.",
    change: Text = "`posted` (immediately), `held`, `increased`, `captured` (part of a hold), `settled` (the last capture), \
    `voided` or `expired`.",
    debit_account_id: AccountId null = "The account that pays.",
    debit_account: Text null = "Its name.",
    credit_account_id: AccountId null = "The account that receives. Null when a pending transfer is voided or expires, \
    except in a webhook with `--account`.",
    credit_account: Text null = "Its name.",
    asset_id: Integer = "The asset.",
    asset: Text = "Its code.",
    amount: Decimal = "The amount that this change moved, held or released.",
    effective_date: Date = "The date on which the change counts in reports.",
    expires_at: Timestamp null = "The time at which the hold expires.",
    reverses_id: Text null = "For a reversal: the `transaction_id` of the original.",
    command_key: Text null = "The text key of the command that made this change.",
    memo: Text null = "The command's memo.",
    reference: Text null = "The command's reference.",
    metadata: Json null = "The command's metadata.",
    code: Integer null = "A transfer's application-defined reason code.",
    user_data: Text null = "A transfer's application-defined data, in hexadecimal.",
};

const POSTINGS: Definition = table! {
    "postings" "One row for each change to a balance, whatever caused it. For each account and asset, the sum of `amount` \
    is the posted balance and the sum of `hold` is the reserved amount. Join on `sequence` to find the cause."
    account_id: AccountId = "The account.",
    account: Text null = "Its name.",
    asset_id: Integer = "The asset.",
    asset: Text = "Its code.",
    amount: Decimal = "The change to the posted balance. A credit is positive and a debit is negative.",
    hold: Decimal = "The change to the reserved amount.",
    posted: Decimal = "The posted balance after the posting.",
    reserved: Decimal = "The reserved amount after the posting.",
    number: Integer = "The posting's serial number for this account and asset. Numbers start at 1 and have no gaps.",
    effective_date: Date = "The date on which the posting counts in reports.",
};

const ORDERS: Definition = table! {
    "orders" "One row each time an order changes: `order_accepted`, `order_triggered`, `order_replaced`, `stop_amended`, \
    `order_reduced`, `order_cancelled` (which includes expiry), and `trade` for each side of a trade. A column that the \
    event does not set is null. Rejected orders have no rows."
    order_id: Integer = "The order's id.",
    account_id: AccountId = "The order's account.",
    account: Text null = "Its name.",
    market_id: Integer = "The market.",
    market: Text = "Its symbol.",
    open_quantity: Decimal null = "The quantity that is open after the event. It is 0 when the order has ended.",
    side: Text null = "`buy` or `sell`.",
    quantity: Decimal null = "The order's total quantity.",
    price: Decimal null = "The limit price, or the worst price of a market order.",
    stop_price: Decimal null = "The price that triggers a stop order.",
    cancel_reason: Text null = "The API's `CancelReason`, such as `requested` or `expired`.",
    client_order_id: Text null = "The id of the command that placed the order, in hexadecimal.",
    order_type: Text null = "`limit` or `market`.",
    time_in_force: Text null = "The API's `TimeInForce`, such as `good_till_cancel`.",
    budget: Decimal null = "The most that a market buy order may spend.",
    display_quantity: Decimal null = "The quantity that an iceberg order displays at a time.",
    expires_at: Timestamp null = "The expiry time of a good-till-date order.",
};

const TRADES: Definition = table! {
    "trades" "One row for each trade from the book (`trade`), reported trade or correction (`trade_settled`), and \
    cancellation (`trade_cancelled`). A cancellation repeats its trade with the quantity, notional and fees negated, so \
    sums are net. A correction is a cancellation followed by a new trade."
    trade_id: Integer = "The trade's id.",
    market_id: Integer = "The market.",
    market: Text = "Its symbol.",
    price: Decimal = "The price of one whole unit of the base asset.",
    quantity: Decimal = "The quantity of the base asset.",
    notional: Decimal = "The amount that the buyer pays before fees.",
    buyer_account_id: AccountId null = "The buyer.",
    buyer_account: Text null = "Its name.",
    buy_order_id: Integer null = "The buyer's order. Null for a reported trade.",
    buyer_fee: Decimal null = "The buyer's fee. A rebate is negative.",
    seller_account_id: AccountId null = "The seller.",
    seller_account: Text null = "Its name.",
    sell_order_id: Integer null = "The seller's order. Null for a reported trade.",
    seller_fee: Decimal null = "The seller's fee. A rebate is negative.",
    taker_side: Text null = "The side of the incoming order: `buy` or `sell`. Null for a reported trade.",
    report_id: Integer null = "The trade report.",
    corrects_trade_id: Integer null = "For a correction: the trade that it replaces.",
};

const STOCK_MOVEMENTS: Definition = table! {
    "stock_movements" "One row for each movement of goods by a stock command or a work order. Goods that move by a \
    transfer or a trade are in `transactions` or `trades`."
    kind: Text = "`receipt`, `issue`, `adjustment`, `count`, `scrap`, `move`, `return`, `disassembly`, `cancellation` or `work_order`.",
    from_account_id: AccountId null = "The account that the goods left.",
    from_account: Text null = "Its name.",
    to_account_id: AccountId null = "The account that received the goods.",
    to_account: Text null = "Its name.",
    asset_id: Integer = "The item.",
    asset: Text = "Its code.",
    quantity: Decimal = "The quantity moved. It is 0 if a count matched the recorded stock.",
    counted: Decimal null = "For a count: the counted quantity.",
    lot: Text null = "The lot that the stock command specified. `lot_movements` has the lots that moved.",
    reason: Text null = "The reason that the stock command gave.",
    work_order_id: Integer null = "The work order.",
};

const LOT_MOVEMENTS: Definition = table! {
    "lot_movements" "One row for each lot that moves between two accounts, whatever moved it."
    cause_sequence: Integer = "The `sequence` of the movement in `postings` and the other tables.",
    from_account_id: AccountId null = "The account that the units left.",
    from_account: Text null = "Its name.",
    to_account_id: AccountId null = "The account that received the units.",
    to_account: Text null = "Its name.",
    asset_id: Integer = "The item.",
    asset: Text = "Its code.",
    lot: Text = "The lot or serial number.",
    quantity: Decimal = "The quantity moved.",
    merged_into: Text null = "Below feature level 4, an account with too many lots merged the units into another lot. This is that lot.",
};

const VALUE_POSTINGS: Definition = table! {
    "value_postings" "The [stock value](stock-value.md#in-the-books) in double entry. The rows of one command sum to zero for \
    each plant and currency. With `postings`, they add up to the trial balance."
    plant_id: Integer = "The plant.",
    value_account: Text = "The API's `ValueAccount`, such as `inventory` or `cost_of_goods_sold`.",
    account_type: Text = "`asset`, `liability`, `equity` or `expense`.",
    currency_id: Integer = "The item's currency.",
    currency: Text = "Its code.",
    amount: Decimal = "The change in value. A credit is positive and a debit is negative.",
    item_id: Integer = "The item in stock, or the product of the work in progress.",
    item: Text = "Its code.",
    quantity: Decimal null = "For `inventory`: the increase in the quantity in stock.",
    cause: Text = "The API's `StockCause`, such as `supplied` or `consumed`.",
    work_order_id: Integer null = "The work order that caused the change.",
    effective_date: Date = "The date on which the posting counts in reports.",
    command_sequence: Integer = "The `sequence` of the command's first event. Its movements have sequences from this one up to the row's own.",
};

const MARKET_TERMS: Definition = table! {
    "market_terms" "One row each time a market is created (`market_created`) or amended (`market_amended`), or a fee tier's \
    rates are set (`fee_tier_set`). A column that the event does not set is null. If a tier's row has no rates, the tier's rates were removed."
    market_id: Integer null = "The market. Null for a tier's rates in all markets.",
    market: Text null = "Its symbol.",
    fee_tier: Text null = "The tier that the fees apply to.",
    price_decimals: Integer null = "How many more decimal places a price has than the quote asset.",
    tick: Decimal null = "The tick size.",
    lot_size: Decimal null = "The lot size.",
    maker_rate: Decimal null = "The maker's fee as a fraction of the notional. A rebate is negative.",
    taker_rate: Decimal null = "The taker's fee as a fraction of the notional.",
    maker_fee_per_million: Decimal null = "The maker's fee for a million whole units. The fee for one unit could need more than 12 decimal places.",
    taker_fee_per_million: Decimal null = "The taker's fee for a million whole units.",
    minimum_fee: Decimal null = "The lowest fee of an order that has a fill; 0 for none.",
    maximum_fee: Decimal null = "The highest fee of an order; 0 for none.",
};

const ACCOUNT_GROUPS: Definition = table! {
    "account_groups" "One row each time an account joins or leaves a self-trade group (`self_trade_group_assigned`) or a fee \
    tier (`fee_tier_assigned`)."
    account_id: AccountId = "The account.",
    account: Text null = "Its name.",
    group_name: Text null = "The group or the tier. Null if the account leaves its group or tier.",
};

const ACCOUNT_TERMS: Definition = table! {
    "account_terms" "One row each time an account's terms for an asset are set (`account_asset_set`)."
    account_id: AccountId = "The account.",
    account: Text null = "Its name.",
    asset_id: Integer = "The asset.",
    asset: Text = "Its code.",
    allowed: Boolean = "Whether a restricted account may hold the asset.",
    credit_limit: Decimal = "How far the balance may go below zero.",
    may_issue: Boolean null = "Whether the right to issue the asset is granted or withheld. Null if the command omits it.",
    balance_max: Decimal null = "The highest balance. Null if the command omits it.",
    reset_omitted: Boolean = "Whether the omitted terms are removed. Otherwise they are kept.",
};

const FORCED_LEGS: Definition = table! {
    "forced_legs" "One row for each leg that a controller forced. The row of `transactions` with the same sequence has its amount."
    transaction_id: Text = "The transaction.",
    leg: Integer = "The leg's number.",
};

//! The tags of market data messages.

pub use crate::tags::{CURRENCY, SYMBOL, TEXT};

pub const NO_RELATED_SYM: u32 = 146;
pub const MD_REQ_ID: u32 = 262;
pub const SUBSCRIPTION_REQUEST_TYPE: u32 = 263;
pub const MARKET_DEPTH: u32 = 264;
pub const MD_UPDATE_TYPE: u32 = 265;
pub const AGGREGATED_BOOK: u32 = 266;
pub const NO_MD_ENTRIES: u32 = 268;
pub const MD_ENTRY_TYPE: u32 = 269;
pub const MD_ENTRY_PX: u32 = 270;
pub const MD_ENTRY_SIZE: u32 = 271;
pub const MD_ENTRY_DATE: u32 = 272;
pub const MD_ENTRY_TIME: u32 = 273;
pub const MD_ENTRY_ID: u32 = 278;
pub const MD_UPDATE_ACTION: u32 = 279;
pub const MD_REQ_REJ_REASON: u32 = 281;
pub const SECURITY_REQ_ID: u32 = 320;
pub const SECURITY_RESPONSE_ID: u32 = 322;
pub const SECURITY_STATUS_REQ_ID: u32 = 324;
pub const UNSOLICITED_INDICATOR: u32 = 325;
pub const SECURITY_TRADING_STATUS: u32 = 326;
pub const TRAD_SES_REQ_ID: u32 = 335;
pub const TRADING_SESSION_ID: u32 = 336;
pub const TRAD_SES_STATUS: u32 = 340;
pub const NUMBER_OF_ORDERS: u32 = 346;
pub const TOT_NO_RELATED_SYM: u32 = 393;
pub const SECURITY_LIST_REQUEST_TYPE: u32 = 559;
pub const SECURITY_REQUEST_RESULT: u32 = 560;
pub const ROUND_LOT: u32 = 561;
pub const MIN_TRADE_VOL: u32 = 562;
pub const TRAD_SES_STATUS_REJ_REASON: u32 = 567;
pub const LAST_FRAGMENT: u32 = 893;
pub const MIN_PRICE_INCREMENT: u32 = 969;
pub const MAX_TRADE_VOL: u32 = 1140;
pub const AGGRESSOR_SIDE: u32 = 2446;

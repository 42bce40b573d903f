//! Tests of `counterfoil fix` against a real cluster. `tests/fix` has the tests with an independent FIX engine.

mod dialects;
mod failover;
mod limits;
mod logon;
mod orders;
mod quotes;
mod recovery;
mod released;
mod settings;
mod support;

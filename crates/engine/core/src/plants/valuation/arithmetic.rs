//! Splits a value in proportion to weights. The vocabulary has the arithmetic of a single valuation.

pub use crate::event::valuation::{VALUE_MAX, share};

/// Splits `total` in proportion to the absolute values of `weights`. The parts add up to `total`, unless all
/// weights are zero.
pub fn apportion(total: i128, weights: &[i128]) -> Vec<i128> {
    let weights = weights.iter().map(|weight| weight.abs());
    let (mut value, mut weight_left) = (total, weights.clone().sum::<i128>());
    let part = |weight: i128| {
        let part = if weight == 0 { 0 } else { share(value, weight, weight_left) };
        (value, weight_left) = (value - part, weight_left - weight);
        part
    };
    weights.map(part).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn apportioned_parts_add_up() {
        assert_eq!(apportion(100, &[1, 0, 1, 1, 0]), [33, 0, 34, 33, 0]);
        assert_eq!(apportion(-2, &[1, 1, 1]), [-1, -1, 0]);
        assert_eq!(apportion(7, &[0, 0]), [0, 0]);
    }
}

//! Values whose type is hidden from the code that carries them.

use std::any::Any;

/// The result of a closure that runs on another thread.
///
/// A function that is generic over such a closure is compiled again for every call site, with all the channels, tasks
/// and timers that it uses. A thin generic wrapper can erase the result's type instead, call a function that is
/// compiled once, and restore the type.
#[derive(Debug)]
pub struct Erased(Box<dyn Any + Send>);

impl Erased {
    /// Hides the type of `value`.
    pub fn new<T: Send + 'static>(value: T) -> Self {
        Self(Box::new(value))
    }

    /// Returns the value.
    ///
    /// # Panics
    /// Panics unless the value was created from a `T`.
    #[must_use]
    pub fn restore<T: 'static>(self) -> T {
        let Ok(value) = self.0.downcast() else { panic!("an erased value was restored as another type") };
        *value
    }
}

//! One small write for all that is ready.
//!
//! HTTP/2 writes as soon as there is something: the head of a request, then its body, then the next answer, each a call of
//! the system, a packet, and a reader that is woken. What other tasks have ready by then follows a moment
//! later. So the first small write of a turn lets them go first, and takes along what they add.

use std::io::{self, IoSlice};
use std::pin::Pin;
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tonic::transport::server::Connected;

/// A write of so many bytes goes at once: there is enough of it.
const ENOUGH_BYTES: usize = 1_024;

/// A connection whose small writes wait for the tasks that are ready, once in each turn of its own task.
#[derive(Debug)]
pub struct Coalescing<S> {
    stream: S,
    turn: Turn,
}

/// How far the task that reads and writes has come. It reads first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Turn {
    /// Nothing waits here.
    Passing,
    /// Nothing was written yet.
    Begun,
    /// It let the others go first; what it writes now goes out.
    Waited,
    /// So does the rest.
    Written,
}

impl<S> Coalescing<S> {
    /// Gathers what is written to this connection.
    pub fn new(stream: S) -> Self {
        Self { stream, turn: Turn::Begun }
    }

    /// From now on passes on at once what is written.
    pub fn passing(self) -> Self {
        Self { turn: Turn::Passing, ..self }
    }
}

impl<S: AsyncWrite + Unpin> Coalescing<S> {
    fn poll_gathered(
        &mut self,
        context: &mut Context<'_>,
        bytes: usize,
        write: impl FnOnce(Pin<&mut S>, &mut Context<'_>) -> Poll<io::Result<usize>>,
    ) -> Poll<io::Result<usize>> {
        if self.turn == Turn::Begun && bytes < ENOUGH_BYTES {
            self.turn = Turn::Waited;
            // A task that wakes itself comes after those that are ready.
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        let written = ready!(write(Pin::new(&mut self.stream), context));
        if self.turn != Turn::Passing {
            self.turn = Turn::Written;
        }
        Poll::Ready(written)
    }
}

impl<S: Connected> Connected for Coalescing<S> {
    type ConnectInfo = S::ConnectInfo;

    fn connect_info(&self) -> S::ConnectInfo {
        self.stream.connect_info()
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Coalescing<S> {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        if self.turn == Turn::Written {
            self.turn = Turn::Begun;
        }
        Pin::new(&mut self.stream).poll_read(context, buffer)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Coalescing<S> {
    fn poll_write(mut self: Pin<&mut Self>, context: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        self.poll_gathered(context, bytes.len(), |stream, context| stream.poll_write(context, bytes))
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        parts: &[IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let bytes = parts.iter().map(|part| part.len()).sum();
        self.poll_gathered(context, bytes, |stream, context| stream.poll_write_vectored(context, parts))
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(context)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(context)
    }
}

#[cfg(test)]
mod tests {
    use std::future::poll_fn;
    use std::sync::{Arc, Mutex};

    use tokio::io::{AsyncWriteExt, duplex};

    use super::*;

    #[tokio::test]
    async fn a_small_write_lets_others_go_first_and_a_large_one_does_not() {
        for (bytes, expected) in [(5, ["the other task", "written"]), (ENOUGH_BYTES, ["written", "the other task"])] {
            let (near, _far) = duplex(4 * ENOUGH_BYTES);
            let mut near = Coalescing::new(near);
            let order = Arc::new(Mutex::new(Vec::new()));
            let note = |what| {
                let order = order.clone();
                move || order.lock().expect("whole").push(what)
            };
            let (other, mine) = (note("the other task"), note("written"));
            let task = tokio::spawn(async move { other() });
            near.write_all(&vec![1; bytes]).await.expect("there is room");
            mine();
            task.await.expect("it ran");
            assert_eq!(*order.lock().expect("whole"), expected, "{bytes} bytes");
        }
    }

    #[tokio::test]
    async fn the_writes_of_one_turn_wait_once() {
        let (near, _far) = duplex(ENOUGH_BYTES);
        let mut near = Coalescing::new(near);
        let mut waits = 0;
        for _ in 0..2 {
            let mut written = 0;
            // As HTTP/2 does it: reads what there is, then writes what there is.
            poll_fn(|context| {
                let mut bytes = [0; 8];
                assert!(Pin::new(&mut near).poll_read(context, &mut ReadBuf::new(&mut bytes)).is_pending());
                while written < 3 {
                    if Pin::new(&mut near).poll_write(context, b"small").is_pending() {
                        waits += 1;
                        return Poll::Pending;
                    }
                    written += 1;
                }
                Poll::Ready(())
            })
            .await;
        }
        assert_eq!(waits, 2);
    }
}

package io.signalbox.http.llm.exchange;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.stream.Attributes;
import org.apache.pekko.stream.Outlet;
import org.apache.pekko.stream.SourceShape;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.stream.stage.AsyncCallback;
import org.apache.pekko.stream.stage.GraphStage;
import org.apache.pekko.stream.stage.GraphStageLogic;
import org.apache.pekko.stream.stage.OutHandler;
import org.apache.pekko.stream.stage.TimerGraphStageLogic;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * Carries the bytes of one response from the threads that produce them to the HTTP connection. A
 * writer waits while the client is too slow, and bytes that pile up are sent together. Thread-safe.
 */
final class ResponseBuffer {
  private static final int MAX_BUFFERED_BYTES = 256 * 1024;

  /** A client that accepts nothing for this long counts as disconnected. */
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(60);

  /** The server never reads the response for a client that left before the response began. */
  private static final Duration READER_TIMEOUT = Duration.ofSeconds(20);

  /** Lets the last bytes reach the client before the connection is aborted. */
  private static final Duration ABORT_DELAY = Duration.ofMillis(250);

  private enum End {
    NONE,
    COMPLETE,
    ABORT
  }

  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private ByteString buffered = ByteString.emptyByteString();
  private End end = End.NONE;
  private boolean hasReader;

  /** Resumes the stream, which is waiting for bytes. */
  private @Nullable AsyncCallback<Done> waitingReader;

  /** Completes when the response has been read to its end, or when the client has left. */
  CompletionStage<Done> closed() {
    return closed;
  }

  /** Returns the stream of the response's bytes. Call it once. */
  Source<ByteString, NotUsed> source() {
    CompletableFuture.delayedExecutor(READER_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        .execute(new ReaderCheck(new WeakReference<>(this)));
    return Source.fromGraph(new Reader());
  }

  /** The weak reference lets a finished response be collected before the check is due. */
  private record ReaderCheck(WeakReference<ResponseBuffer> buffer) implements Runnable {
    @Override
    public void run() {
      ResponseBuffer it = buffer.get();
      if (it != null && !it.hasReader()) {
        it.close();
      }
    }
  }

  private synchronized boolean hasReader() {
    return hasReader;
  }

  /** Adds bytes, and first waits while too many are buffered. An interrupt ends the wait. */
  void write(ByteString bytes) {
    if (awaitRoom()) {
      append(bytes, End.NONE);
    } else {
      close();
    }
  }

  /** Adds bytes only if the client has taken all earlier ones. It never waits. */
  synchronized void writeIfEmpty(ByteString bytes) {
    if (buffered.isEmpty()) {
      append(bytes, End.NONE);
    }
  }

  /** Ends the response with these bytes. */
  void complete(ByteString last) {
    append(last, End.COMPLETE);
  }

  /** Sends these bytes and then aborts the connection, so that the client sees a failure. */
  void abort(ByteString last) {
    append(last, End.ABORT);
  }

  private synchronized boolean awaitRoom() {
    long deadline = System.nanoTime() + WRITE_TIMEOUT.toNanos();
    try {
      while (buffered.size() >= MAX_BUFFERED_BYTES) {
        long remaining = deadline - System.nanoTime();
        if (remaining <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, remaining);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    return true;
  }

  private synchronized void append(ByteString bytes, End newEnd) {
    if (end != End.NONE) {
      return;
    }
    buffered = buffered.concat(bytes);
    end = newEnd;
    if (waitingReader != null) {
      waitingReader.invoke(Done.getInstance());
      waitingReader = null;
    }
  }

  /** Discards all further bytes. */
  void close() {
    synchronized (this) {
      buffered = ByteString.emptyByteString();
      append(buffered, End.ABORT);
      notifyAll();
    }
    closed.complete(Done.getInstance());
  }

  private final class Reader extends GraphStage<SourceShape<ByteString>> {
    private final Outlet<ByteString> out = Outlet.create("ResponseBuffer.out");
    private final SourceShape<ByteString> shape = SourceShape.of(out);

    @Override
    public SourceShape<ByteString> shape() {
      return shape;
    }

    @Override
    public GraphStageLogic createLogic(Attributes attributes) {
      return new ReaderLogic(shape);
    }
  }

  private final class ReaderLogic extends TimerGraphStageLogic implements OutHandler {
    private final Outlet<ByteString> out;
    private final AsyncCallback<Done> resume;

    ReaderLogic(SourceShape<ByteString> shape) {
      super(shape);
      this.out = shape.out();
      this.resume = createAsyncCallback(_ -> onPull());
      setHandler(out, this);
    }

    @Override
    public void preStart() {
      synchronized (ResponseBuffer.this) {
        hasReader = true;
      }
    }

    @Override
    public void onPull() {
      ByteString next;
      End ending;
      synchronized (ResponseBuffer.this) {
        next = buffered;
        ending = end;
        buffered = ByteString.emptyByteString();
        if (next.isEmpty() && ending == End.NONE) {
          waitingReader = resume;
        } else if (next.size() >= MAX_BUFFERED_BYTES) {
          ResponseBuffer.this.notifyAll();
        }
      }
      if (!next.isEmpty()) {
        push(out, next);
      }
      if (ending == End.COMPLETE) {
        completeStage();
      } else if (ending == End.ABORT) {
        scheduleOnce(End.ABORT, ABORT_DELAY);
      }
    }

    @Override
    public void onTimer(Object key) {
      failStage(new IOException("The model call failed after its response had begun."));
    }

    @Override
    public void postStop() {
      close();
    }
  }
}

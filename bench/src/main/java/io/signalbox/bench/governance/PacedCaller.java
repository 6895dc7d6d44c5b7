package io.signalbox.bench.governance;

import com.google.common.collect.Range;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.ClosedLoopLoad;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Makes calls at a steady rate. Each is timed from the moment it was due, so queueing counts as
 * latency.
 */
final class PacedCaller implements AutoCloseable {
  /** Whose turn it is. */
  enum Side {
    GOVERNED,
    FREE
  }

  private final Map<Side, BlockingQueue<BenchHttpConnection>> connections =
      new EnumMap<>(Side.class);
  private final AtomicInteger number = new AtomicInteger();
  private final Queue<Range<Instant>> governed = new ConcurrentLinkedQueue<>();

  /** Opens a connection. */
  interface ConnectionOpener {
    BenchHttpConnection open(Side side) throws IOException;
  }

  /** One second of both sides, in nanoseconds. */
  record Second(List<Long> governed, List<Long> free) {}

  PacedCaller(int each, ConnectionOpener opener) throws IOException {
    for (Side side : Side.values()) {
      BlockingQueue<BenchHttpConnection> open = new LinkedBlockingQueue<>();
      for (int i = 0; i < each; i++) {
        open.add(opener.open(side));
      }
      connections.put(side, open);
    }
  }

  /** Both in turn, as fast as so many callers can: what a server has to get warm with. */
  double busy(int callers, Duration time) throws IOException, InterruptedException {
    return ClosedLoopLoad.run(
            callers,
            Duration.ZERO,
            time,
            _ -> () -> call(Side.values()[number.get() % 2], System.nanoTime()))
        .perSecond();
  }

  /** So many seconds at so many calls a second, these sides in turn. */
  List<Second> steady(int seconds, int rate, List<Side> sides)
      throws IOException, InterruptedException {
    governed.clear();
    List<List<Future<Long>>> all = new ArrayList<>();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      long begin = System.nanoTime();
      for (int i = 0; i < seconds * rate; i++) {
        long due = begin + i * 1_000_000_000L / rate;
        while (System.nanoTime() < due) {
          LockSupport.parkNanos(due - System.nanoTime());
        }
        if (i % rate == 0) {
          all.add(new ArrayList<>());
        }
        Side side = sides.get(i % sides.size());
        all.getLast().add(threads.submit(() -> call(side, due)));
      }
      List<Second> measured = new ArrayList<>();
      int call = 0;
      for (List<Future<Long>> second : all) {
        var it = new Second(new ArrayList<>(), new ArrayList<>());
        for (Future<Long> taken : second) {
          Side side = sides.get(call++ % sides.size());
          (side == Side.GOVERNED ? it.governed() : it.free()).add(taken.get());
        }
        measured.add(it);
      }
      return measured;
    } catch (ExecutionException e) {
      throw new IOException("A call failed: " + e.getMessage(), e);
    }
  }

  /** From when to when each governed call of the last steady time was waited for. */
  List<Range<Instant>> governed() {
    return List.copyOf(governed);
  }

  private long call(Side side, long due) throws IOException {
    BlockingQueue<BenchHttpConnection> open = Objects.requireNonNull(connections.get(side));
    BenchHttpConnection wire = borrow(open);
    try {
      BenchHttpConnection.Response answer =
          wire.post(
              "/v1/tools/"
                  + (side == Side.GOVERNED ? GovernanceFixture.GOVERNED : GovernanceFixture.FREE)
                  + "/call",
              "{\"arguments\": {\"order\": "
                  + number.incrementAndGet()
                  + ", \"to\": \"shop@firm.example\", \"note\": \"two boxes of paper, by"
                  + " Friday\"}}",
              "application/json");
      if (answer.status() != 200) {
        throw new IOException(side + " received an unexpected response: " + answer);
      }
      long took = System.nanoTime() - due;
      if (side == Side.GOVERNED) {
        Instant now = Instant.now();
        governed.add(Range.closedOpen(now.minusNanos(took), now));
      }
      return took;
    } finally {
      open.add(wire);
    }
  }

  private static BenchHttpConnection borrow(BlockingQueue<BenchHttpConnection> open)
      throws IOException {
    try {
      return open.take();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for a connection", e);
    }
  }

  @Override
  public void close() throws IOException {
    for (BlockingQueue<BenchHttpConnection> open : connections.values()) {
      for (BenchHttpConnection wire : open) {
        wire.close();
      }
    }
  }
}

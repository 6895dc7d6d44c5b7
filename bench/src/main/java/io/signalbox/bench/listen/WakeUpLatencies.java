package io.signalbox.bench.listen;

import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.LatencyRecorder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;

/**
 * How quickly events wake their runs.
 *
 * @param published the time from sending an event to its 202 response
 * @param completed the time from the 202 response until the run's last row is seen in the journal
 */
record WakeUpLatencies(LatencyRecorder published, LatencyRecorder completed) {
  private static final int SENDERS = 8;

  private record SentEvent(String name, long sent, long answered) {}

  /** One event for each run, at this pace whatever the answers take. */
  static WakeUpLatencies measure(ListeningRuns waiting, List<String> names, int perSecond)
      throws IOException, InterruptedException {
    List<SentEvent> sent = new ArrayList<>();
    Map<String, Long> seen;
    try (JournalPoller watch = JournalPoller.start(waiting.base(), names);
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      long begin = System.nanoTime();
      List<Future<List<SentEvent>>> senders = new ArrayList<>();
      for (int i = 0; i < SENDERS; i++) {
        int first = i;
        senders.add(threads.submit(() -> send(waiting, names, first, begin, perSecond)));
      }
      for (Future<List<SentEvent>> sender : senders) {
        sent.addAll(sender.get());
      }
      seen = watch.all();
    } catch (ExecutionException e) {
      throw new IOException("a sender failed: " + e.getCause(), e.getCause());
    }
    try (BenchHttpConnection wire = waiting.server().connect()) {
      for (String name : names) {
        ListeningRuns.requireCompleted(wire, name);
      }
    }
    WakeUpLatencies wakes = new WakeUpLatencies(new LatencyRecorder(), new LatencyRecorder());
    Map<String, Long> at = new HashMap<>(seen);
    for (SentEvent it : sent) {
      wakes.published.add(it.answered() - it.sent());
      // the row may be seen before the answer has come all the way
      wakes.completed.add(Math.max(0, at.getOrDefault(it.name(), Long.MAX_VALUE) - it.answered()));
    }
    return wakes;
  }

  private static List<SentEvent> send(
      ListeningRuns waiting, List<String> names, int first, long begin, int perSecond)
      throws IOException {
    List<SentEvent> sent = new ArrayList<>();
    try (BenchHttpConnection wire = waiting.server().connect()) {
      for (int i = first; i < names.size(); i += SENDERS) {
        long due = begin + i * 1_000_000_000L / perSecond;
        for (long left = due - System.nanoTime(); left > 0; left = due - System.nanoTime()) {
          LockSupport.parkNanos(left);
        }
        long from = System.nanoTime();
        ListeningRuns.publish(wire, names.get(i));
        sent.add(new SentEvent(names.get(i), from, System.nanoTime()));
      }
    }
    return sent;
  }
}

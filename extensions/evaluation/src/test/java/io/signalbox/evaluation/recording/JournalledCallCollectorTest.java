package io.signalbox.evaluation.recording;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEvent.Shape;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JournalledCallCollectorTest {
  private static RunEvent task(long id, long parent, String task, Shape shape) {
    return new RunEvent.TaskStarted(
        id,
        parent,
        task,
        shape,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static RunEvent item(long id, int index) {
    return new RunEvent.ItemStarted(id, 2, "/do/0/m/with/do", index);
  }

  private static RunEvent completed(long id, int index) {
    return new RunEvent.ItemCompleted(id, "/do/0/m/with/do", index);
  }

  private static JournalledCallCollector collect(RunEvent... events) {
    var collector = new JournalledCallCollector(new RunId("default", "run"));
    collector.add(
        new RunEventBatch(
            2,
            Instant.EPOCH,
            "",
            List.of(events),
            RunStatus.RUNNING,
            Optional.empty(),
            Optional.empty(),
            Optional.empty()));
    return collector;
  }

  @Test
  void theTasksOfABranchShareItAndAnExtensionOfTheForkIsInNone() {
    var run =
        collect(
            task(2, 1, "/do/0/f", Shape.FORK),
            task(4, 2, "/use/extensions/0/log/before/0/x", Shape.LEAF),
            task(6, 2, "/do/0/f/fork/branches/0/a", Shape.SEQUENCE),
            task(8, 2, "/do/0/f/fork/branches/1/b", Shape.LEAF),
            task(10, 6, "/do/0/f/fork/branches/0/a/do/0/first", Shape.LEAF),
            task(12, 6, "/do/0/f/fork/branches/0/a/do/1/second", Shape.LEAF));

    assertThat(run.branchesOf(4)).isEmpty();
    assertThat(run.branchesOf(8)).isEqualTo(Map.of(2L, 8L));
    assertThat(run.branchesOf(10)).isEqualTo(Map.of(2L, 6L)).isEqualTo(run.branchesOf(12));
  }

  @Test
  void theItemsOfAMapAreBranchesOnlyIfItRunsSeveralAtOnce() {
    RunEvent map = task(2, 1, "/do/0/m", Shape.MAP);
    var serial = collect(map, item(4, 0), completed(4, 0), item(6, 1));
    var concurrent =
        collect(map, item(4, 0), item(5, 1), completed(4, 0), completed(5, 1), item(8, 2));

    assertThat(List.of(4L, 6L)).allSatisfy(it -> assertThat(serial.branchesOf(it)).isEmpty());
    assertThat(List.of(4L, 5L, 8L))
        .allSatisfy(it -> assertThat(concurrent.branchesOf(it)).isEqualTo(Map.of(2L, it)));
  }
}

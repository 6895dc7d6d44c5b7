package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicContainer.dynamicContainer;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.signalbox.journey.MatrixRow.Control;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Crosses every row of the {@link ControlMatrix} with every control. Several rows run at once, and
 * the dynamic tests report their results. Cells whose control covers the whole tenant run last, one
 * at a time.
 */
@Tag("long")
class ControlMatrixJourney {

  private static final int PARALLEL_ROWS = 8;
  private static final Pattern SELECTED =
      Pattern.compile(System.getProperty("signalbox.matrix.rows", ""));
  private static final MatrixStubs STUBS = MatrixStubs.open();

  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(STUBS.settings());

  private final Queue<String> refused = new ConcurrentLinkedQueue<>();

  @AfterAll
  static void closeStubs() throws Exception {
    STUBS.close();
  }

  @TestFactory
  List<DynamicNode> everyControlAppliesToEveryWay() throws Exception {
    List<DynamicNode> tests = new ArrayList<>();
    List<FutureTask<?>> exclusive = new ArrayList<>();
    try (var connection = JournalChainReader.open(GATEWAY.database())) {
      MatrixDatabase database = new MatrixDatabase(connection);
      // The first deployment loads the schema of the DSL, and this call waits for that.
      GATEWAY.client().deploy("first", "do: [{note: {set: {n: 1}}}]");
      GATEWAY
          .client()
          .put(
              "/v1/providers/source",
              "{kind: openai, baseUrl: '%s/source'}".formatted(STUBS.service().url()))
          .expect(201);
      try (ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_ROWS)) {
        for (MatrixRow row : ControlMatrix.ROWS) {
          if (SELECTED.matcher(row.toString()).find()) {
            var definitions = new MatrixDefinitions(row, "row" + (100 + tests.size()), STUBS);
            var cells = new MatrixCells(GATEWAY.client(), database, definitions, refused);
            List<FutureTask<?>> shared = new ArrayList<>();
            tests.add(dynamicContainer(row.toString(), plan(cells, shared, exclusive)));
            threads.execute(() -> shared.forEach(FutureTask::run));
          }
        }
      }
      exclusive.forEach(FutureTask::run);
    }
    tests.add(
        dynamicTest(
            "no refused marker arrives later",
            () -> assertThat(refused).isNotEmpty().noneMatch(STUBS::hasSeen)));
    return tests;
  }

  private static List<DynamicNode> plan(
      MatrixCells cells, List<FutureTask<?>> shared, List<FutureTask<?>> exclusive) {
    MatrixRow row = cells.definitions().row();
    FutureTask<?> baseline =
        new FutureTask<>(
            () -> {
              cells.reachWithoutControl();
              return row;
            });
    shared.add(baseline);
    List<DynamicNode> tests = new ArrayList<>();
    tests.add(report(row + " is reached without a control", baseline));
    for (Control control : Control.values()) {
      FutureTask<?> cell =
          new FutureTask<>(
              () -> {
                assertThat(baseline.state())
                    .as("the row works")
                    .isEqualTo(FutureTask.State.SUCCESS);
                cells.apply(control);
                return control;
              });
      (cells.isExclusive(control) ? exclusive : shared).add(cell);
      String outcome =
          ControlMatrix.findExemption(row, control)
              .map(" does not apply: "::concat)
              .orElse(" applies");
      tests.add(report(row + ": " + MatrixRow.words(control) + outcome, cell));
    }
    return tests;
  }

  private static DynamicNode report(String name, FutureTask<?> cell) {
    return dynamicTest(
        name,
        () -> {
          try {
            cell.get();
          } catch (ExecutionException e) {
            throw new AssertionError(name + ": " + e.getMessage(), e);
          }
        });
  }
}

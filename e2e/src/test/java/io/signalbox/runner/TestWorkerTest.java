package io.signalbox.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Gives a worker in another JVM one class for each way in which a class can end. */
class TestWorkerTest {
  @TempDir static Path folder = Path.of("unset");

  @BeforeAll
  static void runWorker() throws Exception {
    var lines =
        Stream.of(
                Passes.class,
                Scenarios.class,
                Claimed.class,
                FailsAtTheEnd.class,
                Hangs.class,
                Exits.class)
            .map(it -> "unit " + it.getName() + " !omitted");
    Path queue = Files.write(folder.resolve("queue"), lines.toList());
    Files.createDirectories(claim(Claimed.class));
    var builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Dsamples=on",
            "-cp",
            System.getProperty("java.class.path", ""),
            TestWorker.class.getName(),
            queue.toString(),
            folder.toString());
    builder.environment().put("SIGNALBOX_TEST_TIME_FACTOR", "3");
    Path log = folder.resolve("log");
    Process worker = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(worker.waitFor()).as(Files.readString(log)).isZero();
    } finally {
      worker.destroyForcibly();
    }
  }

  @Test
  void onlyTheSelectedTagsRun() {
    assertThat(report(Passes.class))
        .content()
        .contains("tests=\"1\" skipped=\"0\" failures=\"0\" errors=\"0\"");
    assertThat(claim(Passes.class).resolve("finished")).exists();
  }

  @Test
  void aDynamicTestIsReportedByName() {
    assertThat(report(Scenarios.class))
        .content()
        .contains("<testcase name=\"A refund of &lt;$1\" id=\"all()[1]\"");
  }

  @Test
  void theClassOfAnotherWorkerIsLeftAlone() {
    assertThat(report(Claimed.class)).doesNotExist();
  }

  @Test
  void aFailureAfterTheLastTestCounts() {
    assertThat(report(FailsAtTheEnd.class)).content().contains("failures=\"1\"");
  }

  @Test
  void aTestThatHangsFailsAfterItsScaledTimeout() {
    assertThat(report(Hangs.class)).content().contains("errors=\"1\"", "timed out after 30 ms");
  }

  @Test
  void aClassThatEndsItsJvmStaysUnfinished() {
    assertThat(claim(Exits.class)).isEmptyDirectory();
  }

  private static Path claim(Class<?> sample) {
    return folder.resolve("unit", sample.getName());
  }

  private static Path report(Class<?> sample) {
    return folder.resolve("unit", "TEST-" + sample.getName() + ".xml");
  }

  static class Passes {
    @Test
    void selected() {}

    @Test
    @Tag("omitted")
    void omitted() {}
  }

  static class Scenarios {
    @TestFactory
    DynamicTest all() {
      return DynamicTest.dynamicTest("A refund of <$1", () -> {});
    }
  }

  static class Claimed extends Passes {}

  @EnabledIfSystemProperty(named = "samples", matches = "on")
  static class FailsAtTheEnd extends Passes {
    @AfterAll
    static void fail() {
      throw new AssertionError("The sample fails on purpose.");
    }
  }

  @EnabledIfSystemProperty(named = "samples", matches = "on")
  @Timeout(value = 10, unit = TimeUnit.MILLISECONDS)
  static class Hangs {
    @Test
    void hang() throws InterruptedException {
      new CountDownLatch(1).await();
    }
  }

  @EnabledIfSystemProperty(named = "samples", matches = "on")
  static class Exits {
    @Test
    void exit() {
      Runtime.getRuntime().halt(0);
    }
  }
}

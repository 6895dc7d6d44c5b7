package io.signalbox.runner;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.reporting.legacy.xml.LegacyXmlReportGeneratingListener;

/**
 * Runs the classes of a queue that it shares with other JVMs, one class at a time.
 *
 * <p>Each line of the queue names a stage, a class and a tag expression. A worker claims a line by
 * creating the folder {@code REPORTS/STAGE/CLASS}, and puts the file {@code finished} there after
 * it has written the report. A class without that file has lost its JVM, whatever the exit code
 * was.
 */
public final class TestWorker {
  private final Launcher launcher = LauncherFactory.create();
  private final Path reports;
  private final PrintWriter output;

  private TestWorker(Path reports, PrintStream output) {
    this.reports = reports;
    this.output = new PrintWriter(output, true, StandardCharsets.UTF_8);
  }

  /** Takes the file of the queue and the folder of the reports. */
  public static void main(String[] arguments) {
    int code = 0;
    try {
      TestWorker worker = new TestWorker(Path.of(arguments[1]), System.out);
      for (String line : Files.readAllLines(Path.of(arguments[0]))) {
        String[] words = line.split(" ", 3);
        worker.runUnlessClaimed(words[0], words[1], words[2]);
      }
    } catch (Throwable e) {
      code = 1;
      e.printStackTrace();
    }
    exit(code);
  }

  /** Neither a thread nor a shutdown hook that a test left behind may keep the JVM alive. */
  private static void exit(int code) {
    CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES, Runnable::run)
        .execute(() -> Runtime.getRuntime().halt(code));
    System.exit(code);
  }

  private void runUnlessClaimed(String stage, String name, String tags) throws IOException {
    Path claim = Files.createDirectories(reports.resolve(stage)).resolve(name);
    try {
      Files.createDirectory(claim);
    } catch (FileAlreadyExistsException _) {
      return;
    }
    TestPlan plan =
        launcher.discover(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(DiscoverySelectors.selectClass(name))
                .filters(TagFilter.includeTags(tags))
                .build());
    if (plan.containsTests()) {
      run(name, plan, claim);
    }
    Files.createFile(claim.resolve("finished"));
  }

  private void run(String name, TestPlan plan, Path claim) throws IOException {
    output.println("Running " + name);
    var listener = new SummaryGeneratingListener();
    var names = new DynamicTestNames();
    launcher.execute(plan, listener, names, new LegacyXmlReportGeneratingListener(claim, output));
    Path report = claim.resolve("TEST-junit-jupiter.xml");
    Files.writeString(report, names.insertInto(Files.readString(report)));
    Files.move(report, claim.resolveSibling("TEST-" + name + ".xml"));
    var summary = listener.getSummary();
    for (var failure : summary.getFailures()) {
      output.printf("%n[ERROR] %s %s%n", name, failure.getTestIdentifier().getDisplayName());
      failure
          .getException()
          .toString()
          .lines()
          .limit(12)
          .forEach(it -> output.printf("[ERROR]   %.300s%n", it));
      failure.getException().printStackTrace(output);
    }
    output.printf(
        Locale.ROOT,
        "%n[INFO] Tests run: %d, failed: %d, %.1f s in %s%n",
        summary.getTestsStartedCount(),
        summary.getTotalFailureCount(),
        (summary.getTimeFinished() - summary.getTimeStarted()) / 1000.0,
        name);
  }
}

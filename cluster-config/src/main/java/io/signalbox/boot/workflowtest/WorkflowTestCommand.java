package io.signalbox.boot.workflowtest;

import io.signalbox.boot.telemetry.LoggingSetup;
import io.signalbox.protocol.Json;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Implements {@code ./signalbox workflows test}. The exit code is 0 if every test passes, 1 if a
 * test fails or none is found, and 2 for a usage error.
 */
public final class WorkflowTestCommand {
  /** The result of one test, which has passed if it has no failures. */
  record Result(String file, String name, List<String> failures) {}

  private WorkflowTestCommand() {}

  public static void main(String[] args) {
    LoggingSetup.beforeSettings();
    var out =
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
    System.exit(run(List.of(args), out));
  }

  static int run(List<String> args, PrintStream out) {
    List<String> paths = args.stream().filter(it -> !it.equals("--json")).toList();
    if (paths.isEmpty() || paths.stream().anyMatch(it -> it.startsWith("-"))) {
      out.println("Name the tests to run. `signalbox workflows test --help` lists the options.");
      return 2;
    }
    List<Result> results =
        paths.stream().map(Path::of).flatMap(it -> test(it).stream()).distinct().toList();
    long failed = results.stream().filter(it -> !it.failures().isEmpty()).count();
    long passed = results.size() - failed;
    if (args.contains("--json")) {
      out.println(Json.tree(Map.of("passed", passed, "failed", failed, "tests", results)));
    } else {
      for (Result it : results) {
        out.println((it.failures().isEmpty() ? "ok    " : "FAIL  ") + it.file() + ": " + it.name());
        it.failures().forEach(failure -> out.println("      " + failure));
      }
      out.println(passed + " passed, " + failed + " failed");
    }
    return failed == 0 ? 0 : 1;
  }

  private static List<Result> test(Path path) {
    try {
      if (Files.isDirectory(path)) {
        return findTests(path).stream().flatMap(it -> test(it).stream()).toList();
      }
      String name = path.toString().replaceFirst("(\\.test)?(\\.ya?ml)$", ".test$2");
      WorkflowTestFile file = WorkflowTestFile.read(Path.of(name));
      return file.tests().stream()
          .map(it -> new Result(name, it.name(), it.run(file.workflow(), file.rules())))
          .toList();
    } catch (IOException | UncheckedIOException e) {
      return List.of(
          new Result(
              path.toString(),
              "no test could run",
              String.valueOf(e.getMessage()).lines().toList()));
    }
  }

  private static List<Path> findTests(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      List<Path> found =
          files
              .filter(it -> it.toString().matches(".*\\.test\\.ya?ml") && Files.isRegularFile(it))
              .sorted()
              .toList();
      if (found.isEmpty()) {
        throw new IOException("The folder has no file named NAME.test.yaml.");
      }
      return found;
    }
  }
}

package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Runs the command-line client in this JVM, as the caller whose key the data folder holds. */
record CliSession(Client client, Path data) {
  /** The exit code, and standard output together with standard error. */
  record Outcome(int exit, String text) {
    String expect(int expected) {
      assertThat(exit).as(text).isEqualTo(expected);
      return text;
    }
  }

  static CliSession of(Client client, Path data) throws IOException {
    Files.writeString(Files.createDirectories(data).resolve("admin.key"), client.key());
    return new CliSession(client, data);
  }

  Outcome run(Object... words) throws ReflectiveOperationException {
    List<Object> all = new ArrayList<>(List.of(words));
    // The words after "--" belong to the user's command.
    all.addAll(
        all.contains("--") ? all.indexOf("--") : all.size(),
        List.of("--url", client.gateway(), "--data", data));
    return runLocally(all.toArray());
  }

  /** Runs the client in its own JVM, because a frozen copy refuses all requests from this one. */
  Outcome runAsProcess(String... words) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(ChildJvm.command("io.signalbox.cli.Main", 128));
    command.addAll(List.of(words));
    command.addAll(List.of("--url", client.gateway().toString(), "--data", data.toString()));
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    process.getOutputStream().close();
    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Outcome(process.waitFor(), text);
  }

  /** Runs a command that needs no server. */
  static Outcome runLocally(Object... words) throws ReflectiveOperationException {
    String[] arguments = Stream.of(words).map(Object::toString).toArray(String[]::new);
    Method run = Class.forName("io.signalbox.cli.Main").getDeclaredMethod("run", String[].class);
    run.setAccessible(true);
    PrintStream out = System.out;
    PrintStream err = System.err;
    ByteArrayOutputStream captured = new ByteArrayOutputStream();
    // Other threads, such as those of the gateway's log, keep writing to the real streams.
    System.setOut(forThisThread(captured, out));
    System.setErr(forThisThread(captured, err));
    try {
      int exit = (Integer) Objects.requireNonNull(run.invoke(null, (Object) arguments));
      return new Outcome(exit, captured.toString(StandardCharsets.UTF_8));
    } finally {
      System.setOut(out);
      System.setErr(err);
    }
  }

  private static PrintStream forThisThread(OutputStream captured, OutputStream original) {
    Thread owner = Thread.currentThread();
    OutputStream split =
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            (Thread.currentThread().equals(owner) ? captured : original).write(value);
          }
        };
    return new PrintStream(split, true, StandardCharsets.UTF_8);
  }
}

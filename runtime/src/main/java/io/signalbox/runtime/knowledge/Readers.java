package io.signalbox.runtime.knowledge;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusing;
import io.signalbox.runtime.memory.MemorySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Extracts passages from documents, with at most two child processes at a time. Throws {@link
 * Refusing} with the cause of a failure.
 */
final class Readers {
  private final Semaphore free = new Semaphore(2, true);
  private final MemorySettings settings;

  /** The result of an extraction. {@code otherwise} is the reason if there are no passages. */
  record Result(List<Passages.Passage> passages, String otherwise) {}

  Readers(MemorySettings settings) {
    this.settings = settings;
  }

  List<Passages.Passage> read(String name, byte[] content) {
    if (PlainText.is(name) || content.length == 0) {
      return PlainText.read(content);
    }
    try {
      if (!free.tryAcquire(settings.readerTime().toMillis(), TimeUnit.MILLISECONDS)) {
        throw Refusing.busy("Too many documents are being read. Try again later.")
            .withCode(ErrorCode.OVERLOADED);
      }
      try {
        Result result = apart(name, content);
        if (result.passages().isEmpty()) {
          throw Refusing.invalid(result.otherwise());
        }
        return result.passages();
      } finally {
        free.release();
      }
    } catch (IOException e) {
      throw Refusing.busy(
          "The document extraction process could not be started: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw Refusing.busy("The node is stopping. Try again later.");
    }
  }

  private Result apart(String name, byte[] content) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("signalbox-document");
    try {
      Path result = folder.resolve("result");
      long millis = settings.readerTime().toMillis();
      ProcessBuilder reader =
          new ProcessBuilder(
              Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
              "-Xmx" + (settings.readerHeap() >> 10) + "k",
              "-XX:+UseSerialGC",
              "-XX:TieredStopAtLevel=1",
              "-XX:+ExitOnOutOfMemoryError",
              "-Djava.awt.headless=true",
              "-Djava.io.tmpdir=" + folder,
              "-Dpdfbox.fontcache=" + folder,
              "-cp",
              System.getProperty("java.class.path", ""),
              Extraction.class.getName(),
              Files.write(folder.resolve("document"), content).toString(),
              name.replaceAll("[^\\w.]", "_"),
              result.toString(),
              Long.toString(millis));
      reader.environment().clear(); // The environment contains the gateway's keys.
      Process process =
          reader.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
      try {
        return process.waitFor(millis, TimeUnit.MILLISECONDS) && process.exitValue() == 0
            ? Json.MAPPER.readValue(result.toFile(), Result.class)
            : new Result(
                List.of(),
                "The document cannot be read within reader-time and reader-heap"
                    + " (signalbox.runtime.memories). Split it or raise these limits.");
      } finally {
        process.destroyForcibly().waitFor();
      }
    } finally {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}

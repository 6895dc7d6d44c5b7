package io.signalbox.runtime.knowledge;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.protocol.support.platform.OptionalPart;
import io.signalbox.runtime.memory.MemorySettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Extracts passages from documents, with at most two child processes at a time. Throws {@link
 * RefusalException} with the cause of a failure.
 */
final class DocumentExtractor {
  private final Semaphore permits = new Semaphore(2, true);
  private final MemorySettings settings;
  private final Installation installation;

  /** The result of an extraction. {@code otherwise} is the reason if there are no passages. */
  record Result(List<PassageSplitter.Passage> passages, String otherwise) {}

  DocumentExtractor(MemorySettings settings, Installation installation) {
    this.installation = installation;
    this.settings = settings;
  }

  List<PassageSplitter.Passage> extract(String name, byte[] content) {
    if (PlainTextExtractor.supports(name) || content.length == 0) {
      return PlainTextExtractor.extract(content);
    }
    Optional<String> missing = installation.whyUnavailable(OptionalPart.DOCUMENTS);
    if (missing.isPresent()) {
      // The document is not invalid, so a synchronization tries it again once the part is there.
      throw RefusalException.conflict(
              missing.get() + " Without it, only .txt, .md, .csv and .rst files can be read.")
          .withCode(ErrorCode.PART_NOT_INSTALLED);
    }
    try {
      if (!permits.tryAcquire(settings.readerTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
        throw RefusalException.busy("Too many documents are being read. Try again later.")
            .withCode(ErrorCode.OVERLOADED);
      }
      try {
        Result result = extractInChildProcess(name, content);
        if (result.passages().isEmpty()) {
          throw RefusalException.invalid(result.otherwise());
        }
        return result.passages();
      } finally {
        permits.release();
      }
    } catch (IOException e) {
      throw RefusalException.busy(
          "The document extraction process could not be started: " + e.getMessage());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw RefusalException.busy("The node is stopping. Try again later.");
    }
  }

  private Result extractInChildProcess(String name, byte[] content)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("signalbox-document");
    try {
      Path result = folder.resolve("result");
      long millis = settings.readerTimeout().toMillis();
      ProcessBuilder builder =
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
              TikaExtractionProcess.class.getName(),
              Files.write(folder.resolve("document"), content).toString(),
              name.replaceAll("[^\\w.]", "_"),
              result.toString(),
              Long.toString(millis));
      builder.environment().clear(); // The environment contains the gateway's keys.
      Process process =
          builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
      try {
        return process.waitFor(millis, TimeUnit.MILLISECONDS) && process.exitValue() == 0
            ? Json.MAPPER.readValue(result.toFile(), Result.class)
            : new Result(
                List.of(),
                "The document cannot be read within reader-timeout and reader-heap"
                    + " (signalbox.runtime.memories). Split it or raise these limits.");
      } finally {
        process.destroyForcibly().waitFor();
      }
    } finally {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }
}

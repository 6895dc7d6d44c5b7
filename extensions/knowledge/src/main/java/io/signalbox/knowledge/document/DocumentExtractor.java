package io.signalbox.knowledge.document;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import io.signalbox.knowledge.memory.MemorySettings;
import io.signalbox.knowledge.text.DocumentKind;
import io.signalbox.knowledge.text.ExtractedDocument;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.ReaderOutcome;
import io.signalbox.knowledge.text.TextDocumentReader;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.concurrent.ComputePool;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.protocol.support.platform.OptionalPart;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Extracts passages from documents, with at most two child processes at a time. Throws {@link
 * RefusalException} with the cause of a failure.
 */
final class DocumentExtractor {
  /** Raise this when a change of the readers is worth reading all folders and URLs again. */
  static final int VERSION = 5;

  /** The class is only named, because it cannot be loaded without the optional part. */
  private static final String READER_CLASS = "io.signalbox.knowledge.format.DocumentReaderProcess";

  private static final int GRACE_MILLIS = 5_000;
  private static final int OUT_OF_MEMORY_EXIT_CODE = 3;
  private final Semaphore permits = new Semaphore(Math.min(2, ComputePool.SIZE), true);
  private final MemorySettings settings;
  private final Installation installation;

  DocumentExtractor(MemorySettings settings, Installation installation) {
    this.installation = installation;
    this.settings = settings;
  }

  ExtractedDocument extract(String name, String contentType, byte[] content) {
    DocumentKind kind = DocumentKind.of(name, contentType, content);
    if (kind.whyUnreadable().isPresent()) {
      throw RefusalException.invalid(kind.whyUnreadable().get());
    } else if (kind == DocumentKind.TEXT) {
      return ComputePool.SHARED.callOrRefuse(
          ComputePool.ANY_TENANT,
          settings.readerTimeout(),
          () -> TextDocumentReader.read(name, contentType, content));
    }
    Optional<String> missing = installation.whyUnavailable(OptionalPart.DOCUMENTS);
    if (missing.isPresent()) {
      // The document is not invalid, so a synchronization tries it again once the part is there.
      throw RefusalException.conflict(
              missing.get()
                  + " Without it, only text formats such as Markdown and CSV can be read.")
          .withCode(ErrorCode.PART_NOT_INSTALLED);
    }
    try {
      if (!permits.tryAcquire(settings.readerTimeout().toMillis(), TimeUnit.MILLISECONDS)) {
        throw RefusalException.busy("Too many documents are being read. Try again later.")
            .withCode(ErrorCode.OVERLOADED);
      }
      try {
        return extractInChildProcess(kind, contentType, content);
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

  private ExtractedDocument extractInChildProcess(
      DocumentKind kind, String contentType, byte[] content)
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
              "-XX:-UseBASE64Intrinsics", // Java before 25.0.5.1 has CVE-2026-114938.
              "-XX:+ExitOnOutOfMemoryError",
              "-Djava.awt.headless=true",
              "-Djava.io.tmpdir=" + folder,
              "-Dpdfbox.fontcache=" + folder,
              "-cp",
              System.getProperty("java.class.path", ""),
              READER_CLASS,
              Files.write(folder.resolve("document"), content).toString(),
              kind.name(),
              "type " + InlineMarkup.clip(contentType, 200).replaceAll("[^\\w/;=.:+-]", ""),
              result.toString(),
              Long.toString(millis + GRACE_MILLIS));
      builder.environment().clear(); // The environment contains the gateway's keys.
      Process process =
          builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
      try {
        if (!process.waitFor(millis, TimeUnit.MILLISECONDS)) {
          throw timedOut(
              process.info().totalCpuDuration().orElse(Duration.ZERO), settings.readerTimeout());
        }
        return switch (process.exitValue()) {
          case 0 -> Json.MAPPER.readValue(result.toFile(), ReaderOutcome.class).orElseThrow();
          case OUT_OF_MEMORY_EXIT_CODE -> throw exceedsLimits();
          default ->
              throw RefusalException.busy(
                  "The process that reads the document ended with the exit code "
                      + process.exitValue()
                      + ". Try again later.");
        };
      } finally {
        process.destroyForcibly().waitFor();
      }
    } finally {
      MoreFiles.deleteRecursively(folder, RecursiveDeleteOption.ALLOW_INSECURE);
    }
  }

  /** A timeout is the document's fault only if its reader had a processor for most of the time. */
  static RefusalException timedOut(Duration processorTime, Duration timeout) {
    return processorTime.multipliedBy(4).compareTo(timeout.multipliedBy(3)) >= 0
        ? exceedsLimits()
        : RefusalException.busy(
                "The node was too busy to read the document within reader-timeout (signalbox.runtime.memories). Try again later.")
            .withCode(ErrorCode.OVERLOADED);
  }

  private static RefusalException exceedsLimits() {
    return RefusalException.invalid(
        "The document cannot be read within reader-timeout and reader-heap"
            + " (signalbox.runtime.memories). Split it or raise these limits.");
  }
}

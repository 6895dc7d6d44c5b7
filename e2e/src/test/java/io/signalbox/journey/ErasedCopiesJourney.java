package io.signalbox.journey;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks the copies and descendants of an erased run that take longer to set up. */
@Tag("long")
class ErasedCopiesJourney {
  private static final RecordingService MODEL = open();
  private static final Path KEY = writeKey();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.agents.models.openai { base-url = \"%s/v1\", api-key = none }"
                  .formatted(MODEL.url())
              + "\nsignalbox.runtime.erasure.key-file = \"%s\"".formatted(KEY));

  private static Path writeKey() {
    try {
      return Files.writeString(
          TestDataFolders.make("keys").resolve("content.key"), "0123456789abcdef".repeat(4));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static RecordingService open() {
    try {
      return RecordingService.open().on("/v1/chat", _ -> ErasureScenarios.parrot());
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @AfterAll
  static void close() throws Exception {
    MODEL.close();
    TestDataFolders.delete(Objects.requireNonNull(KEY.getParent()));
  }

  @Test
  void erasureReachesTheChildrenOfADeletedChild() throws Exception {
    new ErasureScenarios(GATEWAY).erasureReachesTheChildrenOfADeletedChild();
  }

  @Test
  void erasureReachesTagsCachedResponsesAndPushConfigurations() throws Exception {
    new ErasureScenarios(GATEWAY).erasureReachesTagsCachedResponsesAndPushConfigurations();
  }
}

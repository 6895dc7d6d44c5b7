package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.model.provider.AgentPromptFeatures.FileKinds;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.Attachment;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A provider that refuses files gets other selections of them, each once. */
class AgentPromptFeaturesTest {
  private static final Attachment OLD = Attachment.inline(Optional.empty(), "image/png", "AAAA");
  private static final Attachment NEW = Attachment.inline(Optional.empty(), "image/png", "BBBB");
  private static final Attachment PDF =
      Attachment.inline(Optional.empty(), "application/pdf", "CCCC");

  private static List<Set<Attachment>> attempts(Attachment... onePerMessage) {
    var request =
        new ModelRequest(
            "default",
            new AgentDefinition(
                "a",
                "",
                "",
                "",
                "openai/m",
                List.of(),
                Optional.empty(),
                new AgentDefinition.Limits(1, 100),
                Optional.empty()),
            List.of(),
            "",
            Stream.of(onePerMessage)
                .<PromptMessage>map(it -> new PromptMessage.User("Look.", List.of(it)))
                .toList(),
            1,
            Json.object(),
            Optional.empty(),
            ModelTimeouts.NONE);
    return Stream.iterate(
            Optional.of(FileKinds.ALL), Optional::isPresent, it -> it.orElseThrow().next(request))
        .map(it -> it.orElseThrow().select(request))
        .toList();
  }

  @Test
  void aRefusedEarlierFileDoesNotKeepTheNewestFromTheModel() {
    assertThat(attempts(OLD, NEW)).containsExactly(Set.of(OLD, NEW), Set.of(NEW), Set.of());
    assertThat(attempts(OLD, PDF))
        .containsExactly(Set.of(OLD, PDF), Set.of(OLD), Set.of(PDF), Set.of());
  }

  @Test
  void theLastAttemptHasNoFiles() {
    assertThat(attempts()).containsExactly(Set.of());
    assertThat(attempts(PDF)).containsExactly(Set.of(PDF), Set.of());
    assertThat(attempts(PDF, Attachment.inline(Optional.empty(), "audio/wav", "DDDD")))
        .hasSize(4)
        .last()
        .isEqualTo(Set.of());
  }
}

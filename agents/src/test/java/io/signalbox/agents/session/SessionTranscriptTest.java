package io.signalbox.agents.session;

import static io.signalbox.agents.session.SessionFixtures.NOW;
import static io.signalbox.agents.session.SessionFixtures.agent;
import static io.signalbox.agents.session.SessionFixtures.call;
import static io.signalbox.agents.session.SessionFixtures.converse;
import static io.signalbox.agents.session.SessionFixtures.done;
import static io.signalbox.agents.session.SessionFixtures.json;
import static io.signalbox.agents.session.SessionFixtures.text;
import static io.signalbox.agents.session.SessionFixtures.wants;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionView;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionTranscriptTest {
  private static final String FILES =
      "'attachments':[{'name':'chart.png','mediaType':'image/png','data':'AA=='}]";

  private final SessionState waiting =
      new SessionSimulator()
          .converse(converse("k1", agent()))
          .model("k1", 1, wants(call("github.get-diff", "{}")))
          .state();

  @Test
  void theAnswerAfterAHandoffIsAnEntryOfItsOwn() {
    TranscriptEntry answer =
        after(reply("{'message':'Refunded.','answeredBy':'billing'," + FILES + "}")).getLast();

    assertThat(answer.content()).isEqualTo("Refunded.");
    assertThat(answer.metadata().path("answeredBy").asText()).isEqualTo("billing");
    assertThat(answer.metadata().path("attachments")).isEqualTo(json("['chart.png (image/png)']"));
  }

  @Test
  void theModelsAnswerNamesTheFilesThatToolsAddedToTheReply() {
    List<TranscriptEntry> transcript =
        after(
            new SessionEvent.ModelReplied("k1", 2, text("Here it is.")),
            reply("{'message':'Here it is.'," + FILES + "}"));

    assertThat(transcript)
        .extracting(TranscriptEntry::role)
        .containsExactly("user", "agent", "agent");
    assertThat(transcript.getLast().metadata().path("attachments"))
        .isEqualTo(json("['chart.png (image/png)']"));
    assertThat(transcript.get(1).metadata().has("attachments")).isFalse();
  }

  @Test
  void aSummaryIsMarkedAsOne() {
    var asked = new SessionEvent.ModelAsked("k1", 2, Optional.of("summary"), false);
    SessionState summarised =
        waiting
            .after(asked, NOW)
            .after(new SessionEvent.ModelReplied("k1", 2, text("So far.")), NOW);

    assertThat(summarised.transcript())
        .extracting(it -> it.metadata().path("purpose").asText())
        .containsExactly("", "", "summary");
  }

  @Test
  void anEntryKeepsItsMetadataInOrderAndSharesItsThoughts() {
    var metadata = SessionFixtures.json("{'key':'k1','thoughts':'Hm.','usage':{'inputTokens':7}}");
    var view = new SessionView.Entry(NOW, "agent", "Hi.", Optional.empty(), metadata);

    TranscriptEntry entry = TranscriptEntry.of(view);

    assertThat(entry.view().metadata()).hasToString(metadata.toString());
    assertThat(entry.thoughts()).containsSame(metadata.get("thoughts").textValue());
    assertThat(Json.tree(entry)).isEqualTo(Json.tree(view));
  }

  private static SessionEvent reply(String result) {
    return new SessionEvent.Replied("k1", done(result));
  }

  private List<TranscriptEntry> after(SessionEvent... events) {
    AgentExchange exchange = waiting.open("k1").orElseThrow();
    List<TranscriptEntry> transcript = waiting.transcript();
    for (SessionEvent event : events) {
      transcript = SessionTranscript.after(transcript, exchange, event, NOW);
    }
    return transcript;
  }
}

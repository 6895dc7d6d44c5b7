package io.signalbox.runtime.modelcall.taint;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.engine.policy.condition.StarterPolicy;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.local.TaintEvidence;
import io.signalbox.protocol.run.RepeatGrants;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Counts the calls of recorded coding sessions that the starter policy or enforced taint tracking
 * would hold. A file has a session's {@code cwd} and its {@code messages} in the form of
 * Anthropic's API. Each call is judged as text after the messages before it, and nothing is
 * executed.
 */
@EnabledIfSystemProperty(named = "sessions.folder", matches = ".+")
final class RecordedSessionsTest {
  private final OutsideAgent agent = new OutsideAgent();
  private final Set<String> answered = new HashSet<>();
  private int calls;
  private int held;
  private int asked;
  private int commands;
  private int heldCommands;

  @Test
  void atMostThreeCommandsInAHundredAreAskedAbout() throws IOException {
    agent.configure(Map.of(), List.of(OutsideAgent.rule("{external: true}")));
    try (Stream<Path> files = Files.walk(Path.of(System.getProperty("sessions.folder")))) {
      for (Path file : files.filter(it -> it.toString().endsWith(".json")).sorted().toList()) {
        judgeSession(Json.MAPPER.readTree(file.toFile()));
        System.out.printf(
            "HELD %d of %d commands, %d of %d calls, and %d with answers for repeats, up to %s%n",
            heldCommands, commands, held, calls, asked, file);
      }
    }
    assertThat(commands).isPositive();
    assertThat(heldCommands).as("of %d commands", commands).isLessThanOrEqualTo(commands * 3 / 100);
  }

  private void judgeSession(JsonNode session) {
    answered.clear();
    ClientTranscript transcript =
        new ClientTranscript(ModelApi.ANTHROPIC).system("You are a coding agent.");
    ArrayNode earlier = transcript.body().withArrayProperty("messages");
    Optional<String> workspace = Optional.of(session.required("cwd").asText());
    for (JsonNode message : session.required("messages")) {
      for (JsonNode block : message.path("content")) {
        if (block.path("type").asText().equals("tool_use")) {
          judgeCall(
              transcript,
              LocalToolCall.parse(
                      block.path("id").asText(),
                      block.path("name").asText(),
                      block.path("input").toString())
                  .withWorkingDirectory(workspace));
        }
      }
      earlier.add(message);
    }
  }

  private void judgeCall(ClientTranscript transcript, LocalToolCall call) {
    List<String> reasons =
        new ArrayList<>(StarterPolicy.held(call.name(), call.arguments(), call.workingDirectory()));
    String key = RepeatGrants.keyOf("thread", "caller", call);
    Set<String> questions = new HashSet<>();
    reasons.forEach(rule -> questions.add(RepeatGrants.nameOf(key, rule)));
    TaintEvidence evidence = agent.evidence(transcript, Optional.empty(), call);
    if (!evidence.steered().isEmpty()) {
      evidence
          .steered()
          .forEach(it -> reasons.add(it.why() + " " + it.passage().orElse("").replace('\n', ' ')));
      questions.addAll(evidence.subjects().isEmpty() ? List.of(key) : evidence.subjects());
    }
    calls++;
    int asCommand = call.arguments().has("command") || call.arguments().has("cmd") ? 1 : 0;
    commands += asCommand;
    if (!reasons.isEmpty()) {
      held++;
      heldCommands += asCommand;
    }
    if (!answered.containsAll(questions)) {
      answered.addAll(questions);
      asked++;
      System.out.printf("ASK %s %.400s %s%n", call.name(), call.arguments(), reasons);
    }
  }
}

package io.signalbox.runtime.event.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.event.lifecycle.LifecycleEventMapper.TypedEvent;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LifecycleEventMapperTest {
  private static final Instant AT = Instant.parse("2026-01-02T03:04:05Z");

  private static List<TypedEvent> told(RunEvent... facts) {
    RunEventBatch turn =
        new RunEventBatch(5, AT, "", List.of(facts), RunStatus.RUNNING, Optional.empty());
    return LifecycleEventMapper.of(
        "urn:x",
        new LifecycleSinkTable.RunBatch(
            new RunId("acme", "r1"), new WorkflowRef("ns", "order", "1.0.0"), turn, ""));
  }

  private static List<String> types(RunEvent... facts) {
    return told(facts).stream().map(it -> it.event().id() + " " + it.type()).toList();
  }

  @Test
  void phasesOfARun() {
    WorkflowError error = WorkflowError.standard("runtime", 500, "T", "d", "/do/0/a");
    assertThat(
            types(
                new RunEvent.RunSuspended("ada", Optional.empty(), Optional.empty()),
                new RunEvent.RunResumed("ada", Optional.empty()),
                new RunEvent.RunFaulted(error),
                new RunEvent.RunRetried(
                    "ada", Optional.empty(), Optional.empty(), Optional.empty()),
                new RunEvent.RunCancelled("ada", Optional.empty()),
                new RunEvent.RunCompleted(Json.object())))
        .containsExactly(
            "r1-5 workflow.suspended",
            "r1-5-status workflow.status-changed",
            "r1-6 workflow.resumed",
            "r1-6-status workflow.status-changed",
            "r1-7 workflow.faulted",
            "r1-7-status workflow.status-changed",
            "r1-8 workflow.resumed",
            "r1-8-status workflow.status-changed",
            "r1-9 workflow.cancelled",
            "r1-9-status workflow.status-changed",
            "r1-10 workflow.completed",
            "r1-10-status workflow.status-changed");
    TypedEvent faulted = told(new RunEvent.RunFaulted(error)).getFirst();
    assertThat(faulted.event().type()).isEqualTo("io.serverlessworkflow.workflow.faulted.v1");
    assertThat(faulted.event().data().path("name").asText()).isEqualTo("order-r1.ns");
    assertThat(faulted.event().data().at("/error/status").asInt()).isEqualTo(500);
    assertThat(faulted.event().data().path("faultedAt").asText()).isEqualTo(AT.toString());
    assertThat(faulted.event().subject()).contains("r1");
    assertThat(faulted.event().source()).isEqualTo("urn:x/acme");
  }

  @Test
  void aTaskIsCreatedAndStartedAndTheResultOfItsCallIsItsOutput() {
    List<TypedEvent> told =
        told(
            new RunEvent.TaskStarted(
                5,
                1,
                "/do/0/a",
                RunEvent.Shape.LEAF,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()),
            new RunEvent.CallSettled(
                5,
                "/do/0/a",
                "r1-5",
                new Outcome.Succeeded(Json.object().put("n", 1), Usage.NONE),
                "answer"),
            new RunEvent.TaskCompleted(
                5,
                "/do/0/a",
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
    assertThat(told.stream().map(TypedEvent::type))
        .containsExactly(
            "task.created",
            "task.status-changed",
            "task.started",
            "task.status-changed",
            "task.completed",
            "task.status-changed");
    assertThat(told.get(4).event().data().at("/output/n").asInt()).isEqualTo(1);
    assertThat(told.get(4).event().data().path("workflow").asText()).isEqualTo("order-r1.ns");
    assertThat(told.get(5).event().data().path("status").asText()).isEqualTo("completed");
  }

  @Test
  void theRootIsNoTask() {
    assertThat(types(new RunEvent.TaskCancelled(1, "", "over"))).isEmpty();
  }

  private static LifecycleSettings settings(String overrides) {
    return LifecycleSettings.from(
        ConfigFactory.parseString(overrides)
            .withFallback(ConfigFactory.parseResources("reference.conf"))
            .resolve()
            .getConfig("signalbox.runtime.lifecycle-events"));
  }

  @Test
  void settingsHaveDefaultsAndAreValidated() {
    assertThat(settings("").sinks()).isEmpty();
    String at = "signalbox.runtime.lifecycle-events.";
    LifecycleSettings.Sink sink =
        settings(at + "sinks = [{name = a, endpoint = \"http://h/\", types = [\"task.*\", x]}]")
            .sinks()
            .getFirst();
    assertThat(sink.attempts()).isEqualTo(20);
    assertThat(sink.binary()).isFalse();
    assertThat(sink.timeout()).isEqualTo(Duration.ofSeconds(10));
    assertThat(sink.accepts("task.started")).isTrue();
    assertThat(sink.accepts("workflow.started")).isFalse();
    assertThat(sink.toString()).doesNotContain("headers");
    for (String wrong :
        List.of(
            "sinks = [{name = a, endpoint = \"ftp://h/\"}]",
            "sinks = [{name = a, endpoint = \"http://h/\", mode = loud}]",
            "sinks = [{name = a, endpoint = \"http://h/\", timeout = 1h}]",
            "sinks = [{name = a, endpoint = \"http://h/\"}, {name = a, endpoint ="
                + " \"http://i/\"}]")) {
      assertThatThrownBy(() -> settings(at + wrong)).isInstanceOf(IllegalArgumentException.class);
    }
  }
}

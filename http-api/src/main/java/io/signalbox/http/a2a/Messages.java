package io.signalbox.http.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.Decisions;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunView;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Handles a message, which either starts a task or answers a task's request for input (section
 * 3.4). The run decides whether the sender may make that decision.
 */
record Messages(Tasks tasks, Starter starter, Decisions decisions, Receivers receivers) {
  private static final int LONGEST_CONTEXT = 200;
  private static final int LONGEST_ANSWER = 16_000;

  RunView take(JsonNode params) {
    JsonNode message = params.path("message");
    if (message.path("messageId").asText("").isEmpty()
        || !message.path("role").asText().matches("ROLE_(USER|AGENT)")
        || !Tasks.isParts(message.path("parts"))) {
      throw A2aFault.invalid("A message requires messageId, role and parts.");
    }
    // Everything that can be rejected is validated before the task starts.
    Tasks.count(params.path("configuration"), "historyLength", 0, 0, Integer.MAX_VALUE);
    Optional<ObjectNode> receiver =
        Optional.of(params.at("/configuration/taskPushNotificationConfig"))
            .filter(JsonNode::isObject)
            .map(Receivers::checked);
    RunView run =
        message.path("taskId").asText("").isEmpty()
            ? begin(params, message)
            : answer(tasks.find(message.path("taskId")), message);
    receiver.ifPresent(it -> receivers.put(run, it));
    return run;
  }

  private RunView begin(JsonNode params, JsonNode message) {
    Call call = tasks.call();
    String name =
        call.path()
            .getOrDefault(
                "skill",
                message.at("/metadata/skill").asText(params.at("/metadata/skill").asText()));
    if (name.isEmpty()) {
      throw A2aFault.invalid("Name a skill in metadata.skill, or send the message to /a2a/SKILL.");
    }
    Skill skill = Skill.named(tasks.rooms(), call, name);
    String context =
        message.path("contextId").asText("").isEmpty()
            ? UUID.randomUUID().toString()
            : message.get("contextId").asText();
    if (context.length() > LONGEST_CONTEXT) {
      throw A2aFault.invalid("contextId may have at most " + LONGEST_CONTEXT + " characters.");
    }
    return Patiently.get(
        starter.start(
            call,
            skill.run(
                call,
                message,
                context,
                Map.of(
                    Tasks.OWNER,
                    call.by().id(),
                    Tasks.CONTEXT,
                    context,
                    Tasks.SKILL,
                    skill.id()))));
  }

  private RunView answer(RunView run, JsonNode message) {
    String context = message.path("contextId").asText("");
    if (!context.isEmpty() && !context.equals(Tasks.context(run))) {
      throw A2aFault.invalid("The task belongs to another context.");
    }
    ApprovalView asked =
        tasks
            .question(run)
            .orElseThrow(
                () ->
                    A2aFault.Kind.UNSUPPORTED_OPERATION.because(
                        "The task is " + run.status().text() + " and is not waiting for input."));
    ObjectNode data = A2a.data(message.path("parts"));
    String words = A2a.text(message.path("parts"));
    String said = words.isEmpty() ? data.path("reason").asText(data.toString()) : words;
    boolean question = asked.requestedBy().startsWith("run:");
    String decision =
        data.path("decision").asText(question ? "approve" : words.strip().toLowerCase(Locale.ROOT));
    if (!decision.matches("approve|reject") || said.length() > LONGEST_ANSWER) {
      throw A2aFault.invalid(
          "An approval must be answered with approve or reject, and an answer may have at most "
              + LONGEST_ANSWER
              + " characters.");
    }
    Call call = tasks.call();
    if (!question
        && !call.by()
            .rights()
            .within(tasks.get(asked.run()).workflow().namespace(), "approval:decide")) {
      throw Problem.notPermitted("approval:decide");
    }
    Patiently.get(
        decisions.decide(
            new RunId(call.tenant(), asked.run()),
            asked.id(),
            new Decisions.Decision(
                decision,
                call.by(),
                Optional.of(said),
                Optional.empty(),
                asked.argumentsHash(),
                Optional.of(Skill.MESSAGE))));
    return tasks.get(run.id());
  }
}

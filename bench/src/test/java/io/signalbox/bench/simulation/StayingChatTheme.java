package io.signalbox.bench.simulation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ModelRequest;
import io.signalbox.bench.promise.Evidence;
import io.signalbox.bench.promise.Evidence.Reply;
import io.signalbox.bench.promise.History;
import io.signalbox.bench.promise.HistoryResources.Definition;
import io.signalbox.bench.promise.OutsideWorld;
import io.signalbox.bench.promise.Step;
import io.signalbox.bench.promise.Violation;
import io.signalbox.engine.crew.CrewCompiler;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Chats with a swarm that stays with its member, who tells another agent in the background. Each
 * told message must be handled once, and the member must keep the chat and its history.
 */
record StayingChatTheme() implements Theme {
  private static final Pattern NOTE = Pattern.compile("Note\\d");

  /** Sends a message of the chat. */
  record SendNote(int number) implements Step.Themed {}

  @Override
  public History vary(History base, SplittableRandom random) {
    List<Step> steps = new ArrayList<>();
    for (int number = random.nextInt(2, 4); number > 0; number--) {
      steps.add(new SendNote(number));
      steps.add(new Step.Pause(random.nextBoolean() ? 1 : 1500));
    }
    return base.withSteps(steps);
  }

  @Override
  public boolean owns(Step.Themed step) {
    return step instanceof SendNote;
  }

  @Override
  public Player open(SimulatedCluster cluster, OutsideWorld world, History history) {
    return new Counter(cluster, world.resources().principal(0));
  }

  /** The agents' model, the customer, and the judge. */
  private static final class Counter implements Player {
    private final SimulatedCluster cluster;
    private final String owner;
    private final List<String> notes = new ArrayList<>();
    private final Set<String> deskSessions = new HashSet<>();
    private final Set<Integer> clerkTurns = new HashSet<>();
    private final Map<String, Set<String>> sessionsByNote = new HashMap<>();

    Counter(SimulatedCluster cluster, String owner) {
      this.cluster = cluster;
      this.owner = owner;
      ObjectNode crew = Json.object().put("process", "swarm").put("stayWithMember", true);
      crew.putArray("members").add("desk").add("clerk");
      for (String agent : List.of("desk", "clerk", "archivist")) {
        ObjectNode definition = Json.object().put("model", "openai/m");
        definition.put("backgroundMessages", true).putArray("messages").add("archivist");
        cluster.catalog.put(new Definition("agent", agent, definition));
        cluster.provider.script(agent, this::answer);
      }
      JsonNode workflow = new CrewCompiler("counter", crew).compile("1.0.0");
      cluster.catalog.put(new Definition("workflow", "counter", (ObjectNode) workflow));
    }

    private ModelAnswer answer(ModelRequest request) {
      JsonNode inputs = request.scriptInputs();
      String session = inputs.path(ModelRequest.SESSION).asText();
      if (request.agent().name().equals("desk")) {
        deskSessions.add(session);
        return call(InternalTools.HANDOFF, "clerk", "Yours");
      }
      if (request.agent().name().equals("archivist")) {
        sessionsByNote
            .computeIfAbsent(inputs.path("message").asText(), _ -> new HashSet<>())
            .add(session);
      } else if (!inputs.has("result")) {
        clerkTurns.add(inputs.path("turn").asInt());
        // The crew's run, and so the member's session, is named after the message's run.
        String note = NOTE.matcher(session).results().findFirst().orElseThrow().group();
        return call(InternalTools.TELL, "archivist", note);
      }
      return new ModelAnswer.Text("Done", Json.object(), Usage.NONE);
    }

    private static ModelAnswer call(String tool, String to, String message) {
      var call =
          new ModelAnswer.Call("", tool, Json.object().put("to", to).put("message", message));
      return new ModelAnswer.ToolCalls("", List.of(call), Json.object(), Usage.NONE);
    }

    @Override
    public void handle(Step.Themed step, Consumer<Reply> replyTo) {
      String note = "Note" + ((SendNote) step).number();
      notes.add(note);
      WorkflowDefinition ask =
          cluster.findWorkflow("signalbox", "ask-agent", "1.0.0").orElseThrow();
      var caller = Optional.of(cluster.catalog.authenticate(owner, Set.of(Role.ADMIN)).caller());
      JsonNode input =
          Json.object().put("agent", "crew:counter").put("session", "counter").put("message", note);
      var start =
          new StartRun(
              ask.ref(), ask.digest(), input, Map.of(), owner, false, Optional.empty(), caller);
      cluster.queue.<RunReply>ask(
          step,
          to -> cluster.run(note).start(start, to),
          it -> replyTo.accept(SimulatedGateway.toReply(note, it)));
    }

    private boolean isAnswered(String note) {
      return cluster.run(note).state().phase() instanceof RunPhase.Completed;
    }

    /** A run that was stopped for its memory has faulted, so its message is not lost unnoticed. */
    private boolean wasStopped(String note) {
      return cluster.runs().stream()
          .filter(it -> it.id.id().startsWith(note + "-"))
          .anyMatch(
              it ->
                  it.state().phase() instanceof RunPhase.Faulted fault
                      && fault.error().detail().orElse("").contains("MiB of memory"));
    }

    @Override
    public List<Violation> check(Evidence evidence) {
      List<Violation> violations = new ArrayList<>();
      for (String note : notes) {
        int handled = sessionsByNote.getOrDefault(note, Set.of()).size();
        if (handled > 1 || (handled == 0 && isAnswered(note) && !wasStopped(note))) {
          violations.add(
              new Violation(
                  handled > 1 ? Violation.Rule.NOTHING_TWICE : Violation.Rule.NOTHING_LOST,
                  "background-message-not-once",
                  "%s was handled %d times.".formatted(note, handled)));
        }
      }
      if (notes.stream().allMatch(this::isAnswered)) {
        cluster.queue.count("staying chat answered");
        if (deskSessions.size() > 1 || clerkTurns.size() != notes.size()) {
          violations.add(
              new Violation(
                  Violation.Rule.NOTHING_LOST,
                  "chat-left-its-member",
                  "The desk spoke in %s, and the clerk had the turns %s."
                      .formatted(deskSessions, clerkTurns)));
        }
      }
      return violations;
    }
  }
}

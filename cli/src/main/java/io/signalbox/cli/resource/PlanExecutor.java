package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.PollDelay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Makes the changes of a plan in order through the routes of each kind, and stops at a failure. */
public final class PlanExecutor {
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);
  private static final int MAX_ATTEMPTS = 30;

  private final GatewayClient client;
  private final ChangePlan plan;
  private final List<String> errors;
  private final Map<KindAndName, JsonNode> secrets;
  private boolean awaitsTools;

  /**
   * What a plan changed.
   *
   * @param notDone the failed change and those after it
   */
  public record Outcome(
      List<PlannedChange> done, List<PlannedChange> notDone, Optional<CliException> failure) {
    public Outcome {
      done = List.copyOf(done);
      notDone = List.copyOf(notDone);
    }
  }

  /** Reads and checks the values of new secrets, so that their errors precede the first write. */
  public PlanExecutor(GatewayClient client, ChangePlan plan, Map<String, String> environment)
      throws CliException {
    this.client = client;
    this.plan = plan;
    this.errors = new ArrayList<>(plan.errors(_ -> true));
    this.secrets = SecretValues.read(plan, environment, errors);
    Map<KindAndName, JsonNode> withValues = new HashMap<>();
    for (var secret : secrets.entrySet()) {
      ObjectNode spec = plan.resource(secret.getKey()).spec().deepCopy();
      withValues.put(secret.getKey(), spec.set("value", secret.getValue().get("value")));
    }
    if (!withValues.isEmpty()) {
      errors.addAll(plan.checkSpecs(client, withValues));
    }
  }

  /** Returns the reasons why the plan cannot be executed. */
  public List<String> errors() {
    return List.copyOf(errors);
  }

  /** Executes the plan, or fails without a change if it has errors. */
  public Outcome execute(Consumer<PlannedChange> onDone) throws CliException {
    if (!errors.isEmpty()) {
      throw ChangePlan.refusal(errors);
    }
    List<PlannedChange> all = plan.differences();
    for (int i = 0; i < all.size(); i++) {
      PlannedChange change = all.get(i);
      try {
        for (JsonNode request : change.json().path("requests")) {
          sendPatiently(change, request);
        }
      } catch (CliException failure) {
        return new Outcome(all.subList(0, i), all.subList(i, all.size()), Optional.of(failure));
      }
      awaitsTools |= change.id().kind().equals("mcp-server");
      onDone.accept(change);
    }
    return new Outcome(all, List.of(), Optional.empty());
  }

  /**
   * A resource that the check accepted can be invalid until a new MCP server has listed its tools.
   */
  private JsonNode sendPatiently(PlannedChange change, JsonNode request) throws CliException {
    for (int attempt = 1; ; attempt++) {
      try {
        return send(change, request);
      } catch (CliException failure) {
        boolean isTemporary = failure.status() == 429 || (failure.status() == 422 && awaitsTools);
        if (!isTemporary || attempt == MAX_ATTEMPTS) {
          throw failure;
        }
        PollDelay.sleep(RETRY_DELAY);
      }
    }
  }

  private JsonNode send(PlannedChange change, JsonNode request) throws CliException {
    String path = request.path("path").asText();
    if (change.is("delete")) {
      return client.delete(path);
    }
    JsonNode body = secrets.getOrDefault(change.id(), plan.resource(change.id()).spec());
    boolean isPost = request.path("method").asText().equals("POST");
    return isPost ? client.post(path, body) : client.put(path, body);
  }
}

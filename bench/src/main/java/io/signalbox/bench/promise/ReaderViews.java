package io.signalbox.bench.promise;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.promise.Evidence.Reader;
import io.signalbox.bench.promise.Evidence.Reading;
import io.signalbox.bench.promise.Evidence.RecordedAction;
import io.signalbox.bench.promise.Evidence.Turn;
import io.signalbox.bench.promise.Evidence.Verdict;
import io.signalbox.bench.promise.Order.Payment;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads what each reader says about payments, from the JSON in which the HTTP API returns it. */
public final class ReaderViews {
  private ReaderViews() {}

  /** Reads the events of one run's history. */
  public static List<Reading> history(List<JsonNode> events) {
    Map<Long, Reading> calls = new LinkedHashMap<>();
    Set<Long> sent = new HashSet<>();
    for (JsonNode event : events) {
      JsonNode data = event.path("data");
      // A reply's call of a tool that the caller has lost counts as the agent's own.
      if (data.path("local").asBoolean() && event.path("type").asText().equals("tool.judged")) {
        continue;
      }
      long id = data.path("id").asLong(-1);
      payment(data).ifPresent(it -> calls.putIfAbsent(id, read(Reader.HISTORY, it, Verdict.OPEN)));
      if (event.has("callState")) {
        update(calls, id, ofState(event.get("callState").asText()));
        sent.add(id);
        continue;
      }
      // A node of release 0.5 serves no states.
      switch (event.path("type").asText()) {
        case "tool.called" -> {
          sent.add(id);
          update(calls, id, Verdict.OPEN);
        }
        case "tool.returned", "tool.failed" -> {
          sent.remove(id);
          update(calls, id, verdict(data.at("/outcome/outcome").asText()));
        }
        case "tool.unknown" -> update(calls, id, Verdict.UNKNOWN);
        case "tool.held" -> {
          if (data.path("rule").asText().equals("unknown-outcome")) {
            update(calls, id, Verdict.UNKNOWN);
          } else {
            // An executor that finds no consent or no capacity holds the call unsent.
            sent.remove(id);
          }
        }
        // A guardrail holds a call in its executor, before it is sent.
        case "approval.requested" -> {
          if (!data.at("/details/heldByGuardrail").toString().contains("\"result")) {
            sent.remove(id);
          }
        }
        case "tool.refused", "approval.expired" -> closeUnsent(calls, sent, id);
        case "task.completed", "task.cancelled", "task.faulted" -> closeUnsent(calls, sent, id);
        case "workflow.cancelled", "workflow.faulted" ->
            List.copyOf(calls.keySet()).forEach(it -> closeUnsent(calls, sent, it));
        default -> {}
      }
    }
    return List.copyOf(calls.values());
  }

  private static void closeUnsent(Map<Long, Reading> calls, Set<Long> sent, long id) {
    Reading call = calls.get(id);
    if (call != null && call.verdict() == Verdict.OPEN && !sent.contains(id)) {
      update(calls, id, Verdict.NOT_MADE);
    }
  }

  /** Returns whether a history has a tool call or a model call that was sent and is not settled. */
  static boolean hasUnsettledCall(List<JsonNode> events) {
    Set<Long> open = new HashSet<>();
    for (JsonNode event : events) {
      long id = event.at("/data/id").asLong();
      if (event.path("type").asText().endsWith(".called")) {
        open.add(id);
      } else if (event.at("/data").has("settledBy")) {
        open.remove(id);
      }
    }
    return !open.isEmpty();
  }

  /** Returns the IDs of the approvals that a history shows as approved. */
  public static Set<String> approved(List<JsonNode> events) {
    return events.stream()
        .filter(it -> it.at("/data/vote/decision").asText().equals("approve"))
        .map(it -> it.at("/data/approvalId").asText())
        .collect(Collectors.toSet());
  }

  /** Returns the payment of each idempotency key in a history. */
  public static Map<String, Payment> sentCalls(List<JsonNode> events) {
    Map<String, Payment> calls = new LinkedHashMap<>();
    for (JsonNode event : events) {
      if (event.path("type").asText().equals("tool.called")) {
        payment(event.path("data")).ifPresent(it -> calls.put(event.at("/data/key").asText(), it));
      }
    }
    return calls;
  }

  /**
   * Reads the audit entries of one run. Each names the state of its call, except on release 0.5.
   *
   * @param history the run's history, which has the arguments of each key
   */
  public static List<Reading> audit(List<JsonNode> entries, List<JsonNode> history) {
    List<Reading> readings = new ArrayList<>();
    sentCalls(history)
        .forEach(
            (key, payment) ->
                entries.stream()
                    .filter(it -> it.at("/detail/key").asText().equals(key))
                    .filter(it -> Set.of("tool.call", "call.fail").contains(action(it)))
                    .min(Comparator.comparing(it -> action(it).equals("tool.call")))
                    .map(
                        it ->
                            action(it).equals("call.fail")
                                ? Verdict.NOT_MADE
                                : ofState(it.path("callState").asText("unknown")))
                    .ifPresent(it -> readings.add(read(Reader.AUDIT, payment, it))));
    return readings;
  }

  private static String action(JsonNode entry) {
    return entry.path("action").asText();
  }

  /**
   * Reads the actions of one run from the list of actions.
   *
   * @param history the run's history, which has the arguments of each call
   */
  public static List<RecordedAction> actions(
      String run, List<JsonNode> items, List<JsonNode> history) {
    List<RecordedAction> actions = new ArrayList<>();
    for (JsonNode item : items) {
      String id = item.path("id").asText();
      Verdict verdict = ofState(item.path("state").asText());
      OptionalInt amount =
          item.has("amount") ? OptionalInt.of(item.get("amount").asInt()) : OptionalInt.empty();
      if (item.path("run").asText().equals(run)) {
        List<JsonNode> events =
            history.stream()
                .map(it -> it.path("data"))
                .filter(it -> id.equals(run + "-" + it.path("id").asText()))
                .toList();
        // The service knows a call by its key, which a fork takes over from its source.
        String key =
            events.stream()
                .filter(it -> it.has("key"))
                .map(it -> it.get("key").asText())
                .reduce(id, (_, later) -> later);
        events.stream()
            .flatMap(it -> payment(it).stream())
            .findFirst()
            .ifPresent(it -> actions.add(new RecordedAction(key, it.booking(), verdict, amount)));
      }
    }
    return actions;
  }

  /** Reads the {@code steps} of a recording. A call without an outcome is shown as not ended. */
  public static List<Reading> recording(List<JsonNode> steps) {
    List<Reading> readings = new ArrayList<>();
    for (JsonNode step : steps) {
      String outcome = step.at("/outcome/outcome").asText("unknown");
      payment(step).ifPresent(it -> readings.add(read(Reader.RECORDING, it, verdict(outcome))));
    }
    return readings;
  }

  /** Reads the {@code actions} that an incident search has found. */
  public static List<Reading> incidents(List<JsonNode> actions) {
    List<Reading> readings = new ArrayList<>();
    for (JsonNode action : actions) {
      // The search returns the arguments as a text.
      JsonNode arguments = action.path("arguments");
      String text = arguments.isTextual() ? arguments.asText() : arguments.toString();
      HistoryResources.payment(action.path("name").asText(), Json.object().put("booking", text))
          .filter(_ -> action.path("kind").asText().equals("tool"))
          .map(it -> read(Reader.INCIDENTS, it, verdict(action.path("outcome").asText())))
          .ifPresent(readings::add);
    }
    return readings;
  }

  /** Reads the events of a chat. The payments of another agent are its actions. */
  public static List<Reading> chat(List<JsonNode> events) {
    Map<String, Reading> calls = new LinkedHashMap<>();
    for (JsonNode event : events) {
      String turn = event.path("key").asText() + " ";
      String type = event.path("type").asText();
      for (JsonNode call : event.path("calls")) {
        payment(call)
            .map(it -> read(Reader.CHAT, it, Verdict.OPEN))
            .ifPresent(it -> calls.putIfAbsent(turn + call.path("id").asText(), it));
      }
      if (type.equals("action")) {
        payment(event)
            .map(it -> read(Reader.CHAT, it, verdict(event.path("outcome").asText())))
            .ifPresent(it -> calls.put(turn + event.path("actionId").asText(), it));
      }
      if (type.equals("toolResult")) {
        update(
            calls, turn + event.path("callId").asText(), verdict(event.path("outcome").asText()));
      }
      if (type.equals("reply") || type.equals("abandoned")) {
        Verdict left = type.equals("reply") ? Verdict.NOT_MADE : Verdict.UNKNOWN;
        List.copyOf(calls.entrySet()).stream()
            .filter(it -> it.getKey().startsWith(turn) && it.getValue().verdict() == Verdict.OPEN)
            .forEach(it -> update(calls, it.getKey(), left));
      }
    }
    return List.copyOf(calls.values());
  }

  /** Returns the turns in the events of a chat. */
  public static List<Turn> turns(List<JsonNode> events) {
    Map<String, List<JsonNode>> byTurn = new LinkedHashMap<>();
    events.forEach(
        it -> byTurn.computeIfAbsent(it.path("key").asText(), _ -> new ArrayList<>()).add(it));
    return byTurn.values().stream().flatMap(it -> turn(it).stream()).toList();
  }

  private static Optional<Turn> turn(List<JsonNode> events) {
    Optional<Integer> message = Optional.empty();
    List<String> endings = new ArrayList<>();
    Set<String> delegations = new HashSet<>();
    int unnamed = 0;
    for (JsonNode event : events) {
      String callId = event.path("callId").asText();

      switch (event.path("type").asText()) {
        case "message" -> message = GullibleModel.requestNumber(event.path("text").asText());
        case "toolCalls" ->
            event
                .path("calls")
                .valueStream()
                .filter(it -> it.path("tool").asText().matches("(message|crew)\\..*"))
                .forEach(it -> delegations.add(it.path("id").asText()));
        case "waiting" -> {
          boolean isApproval = event.path("for").asText().equals("approval");
          if (isApproval && delegations.contains(callId) && payment(event).isEmpty()) {
            unnamed++;
          }
        }
        case "reply" -> endings.add(event.path("code").asText(event.path("outcome").asText()));
        case "abandoned" -> endings.add("abandoned");
        default -> {}
      }
    }
    int unnamedWaits = unnamed;
    return message.map(it -> new Turn(it, endings, unnamedWaits));
  }

  private static Optional<Payment> payment(JsonNode call) {
    String tool = call.path(call.has("target") ? "target" : "tool").asText();
    return HistoryResources.payment(tool, call.path("arguments"));
  }

  private static Verdict ofState(String state) {
    return switch (state) {
      case "succeeded" -> Verdict.MADE;
      case "failed", "denied", "rejected", "expired", "withdrawn" -> Verdict.NOT_MADE;
      case "unknown" -> Verdict.UNKNOWN;
      default -> Verdict.OPEN;
    };
  }

  private static Verdict verdict(String outcome) {
    return switch (outcome) {
      case "succeeded" -> Verdict.MADE;
      case "failed", "notExecuted" -> Verdict.NOT_MADE;
      case "unknown" -> Verdict.UNKNOWN;
      default -> Verdict.OPEN;
    };
  }

  private static Reading read(Reader reader, Payment payment, Verdict verdict) {
    return new Reading(reader, payment.booking(), verdict, verdict == Verdict.UNKNOWN);
  }

  private static <K> void update(Map<K, Reading> calls, K id, Verdict verdict) {
    calls.computeIfPresent(
        id,
        (_, it) ->
            new Reading(
                it.reader(), it.booking(), verdict, it.wasUnknown() || verdict == Verdict.UNKNOWN));
  }
}

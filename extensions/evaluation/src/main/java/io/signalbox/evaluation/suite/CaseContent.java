package io.signalbox.evaluation.suite;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.evaluation.store.NewSuiteCase;
import io.signalbox.evaluation.store.Suite;
import io.signalbox.evaluation.store.SuiteCase;
import io.signalbox.evaluation.store.TextDecisions;
import io.signalbox.evaluation.store.TextRules;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.recording.RecordedFailure;
import io.signalbox.protocol.recording.Recording;
import io.signalbox.protocol.recording.ReplayOptions;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.replay.RecordedMessages;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The content of a case.
 *
 * @param input the value that the evaluated agent is given
 * @param checks those that apply in addition to the suite's
 * @param decisions empty except on the way to or from a file, because they are stored apart
 */
public record CaseContent(
    JsonNode input, JsonNode checks, JsonNode standIns, JsonNode recording, JsonNode decisions) {
  /** The file of a case must fit into one request. */
  private static final int MAX_LENGTH = 8 << 20;

  private static final Set<String> FIELDS_BESIDE_MESSAGE =
      Set.of("data", "attachments", RecordedFailure.FIELD);

  /** Creates content without decisions. */
  public CaseContent(JsonNode input, JsonNode checks, JsonNode standIns, JsonNode recording) {
    this(input, checks, standIns, recording, Json.MAPPER.createArrayNode());
  }

  CaseContent withDecisions(JsonNode others) {
    return new CaseContent(input, checks, standIns, recording, others);
  }

  /** Creates the content of a new case. */
  public static CaseContent of(Recording recording) {
    JsonNode noChecks = Json.MAPPER.createArrayNode();
    JsonNode noStandIns = Json.MAPPER.createArrayNode();
    return new CaseContent(inputOf(recording), noChecks, noStandIns, Json.tree(recording));
  }

  public static CaseContent fromJson(JsonNode stored) {
    return new CaseContent(
        stored.path("input"),
        stored.path("checks"),
        stored.path("standIns"),
        stored.path("recording"),
        stored.path(TextDecisions.FIELD));
  }

  public ObjectNode toJson() {
    ObjectNode json = Json.object();
    json.set("input", input);
    json.set("checks", checks);
    json.set("standIns", standIns);
    json.set("recording", recording);
    return decisions.isEmpty() ? json : json.set(TextDecisions.FIELD, decisions);
  }

  /**
   * Returns a copy with the input, checks and stand-ins that the reader has, and reports their
   * errors to it.
   */
  CaseContent edited(JsonFieldReader fields) {
    SuiteCheck.read(fields);
    ReplayOptions.read(fields);
    Stream.of("model", "liveReads")
        .filter(it -> fields.any(it).isPresent())
        .forEach(it -> fields.addError(it, "is an option of an evaluation, not of a case"));
    TextRules.refuse(fields);
    JsonNode newInput = fields.any("input").orElse(input);
    JsonNode newChecks = fields.any("checks").filter(JsonNode::isArray).orElse(checks);
    JsonNode newStandIns = fields.any("standIns").filter(JsonNode::isArray).orElse(standIns);
    return new CaseContent(newInput, newChecks, newStandIns, recording);
  }

  /** Returns the case to store, or fails if it is too large. */
  NewSuiteCase toCase(
      String name,
      SuiteCase.Source source,
      Recording parsed,
      Set<String> runs,
      Set<SessionId> sessions) {
    if (recording.toString().length() > MAX_LENGTH) {
      throw RefusalException.invalid(
              "The recording of '%s' has more than %d MiB, which is the limit for a case."
                  .formatted(name, MAX_LENGTH >> 20))
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    int modelCalls = (int) parsed.modelSteps().count();
    return new NewSuiteCase(
        name, source, modelCalls, (int) parsed.toolSteps().count(), toJson(), runs, sessions);
  }

  /** Returns why the input cannot be sent to a hosted agent. Another agent may take any input. */
  public Optional<String> findFaultForAgent() {
    if (input.isNull() || input.isMissingNode() || (input.isArray() && input.isEmpty())) {
      return Optional.of("The case has no input, so a hosted agent would get no message.");
    }
    // A recorded message may have had only data or files.
    return IntStream.range(0, input.isArray() ? input.size() : 0)
        .filter(i -> !isMessage(input.get(i)))
        .mapToObj(i -> i + 1)
        .map(
            "Item %d of the input is no message to a hosted agent. Write it as {\"message\": TEXT}, optionally with data and attachments."
                ::formatted)
        .findFirst();
  }

  private static boolean isMessage(JsonNode item) {
    return item.hasNonNull("message")
        || (!item.isEmpty()
            && item.isObject()
            && item.propertyStream().allMatch(it -> FIELDS_BESIDE_MESSAGE.contains(it.getKey())));
  }

  /** Returns a warning if any answer would pass this case in the suite. */
  Optional<String> findEmptiness(Suite suite) {
    return SuiteCheck.findEmptiness(checksIn(suite), suite.rules(), parseRecording());
  }

  /** Returns the checks of the suite, followed by those of this case. */
  public List<SuiteCheck> checksIn(Suite suite) {
    return Stream.of(suite.checks(), checks).flatMap(it -> SuiteCheck.parse(it).stream()).toList();
  }

  public Recording parseRecording() {
    return Recording.parse(recording);
  }

  /** Returns the options of a replay with this case's stand-ins and its suite's rules. */
  public ReplayOptions options(String model, boolean liveReads, TextRules rules) {
    var parsedStandIns =
        ReplayOptions.read(JsonFieldReader.of(Json.object().set("standIns", standIns))).standIns();
    var textMode = Optional.of(ReplayOptions.REVIEW).filter(_ -> rules.isReview());
    return new ReplayOptions(
        model, parsedStandIns, liveReads, textMode, Optional.of(rules.exclude()));
  }

  private static JsonNode inputOf(Recording recording) {
    return Stream.of("task", "messages", "input")
        .map(recording.input()::path)
        .filter(it -> !it.isMissingNode() && !it.isNull())
        .findFirst()
        .or(() -> RecordedMessages.prompt(recording).map(TextNode::valueOf))
        .orElse(NullNode.getInstance());
  }
}

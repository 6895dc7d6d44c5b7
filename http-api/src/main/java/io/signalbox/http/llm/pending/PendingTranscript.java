package io.signalbox.http.llm.pending;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.jobs.PendingCallMarker;
import io.signalbox.http.mcp.PortableToolNames;
import io.signalbox.protocol.job.JobToolCallView;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A model request in which some tool results say "not done yet". Its substitution depends only on
 * the request and the results, so every node produces the same bytes. All methods are pure.
 */
public final class PendingTranscript {

  /** One marker can stand for a large result, so the request needs a limit of its own. */
  static final int MAX_BYTES = 64 << 20;

  /**
   * A tool result that says "not done yet".
   *
   * @param message the index of its message in the request
   * @param position its index among that message's results
   * @param answers the transcript's tool calls that it may be the answer to
   */
  record Placeholder(
      int message, int position, PendingCallMarker marker, List<ModelToolCall> answers) {

    /** Returns whether the marker names this call and answers a request for it. */
    boolean standsFor(JobToolCallView call) {
      String suffixed = PortableToolNames.withHashSuffix(call.tool());
      return marker.reference().equals(call.reference())
          && answers.stream()
              .anyMatch(
                  it ->
                      it.matches(call.tool(), call.arguments())
                          || it.matches(suffixed, call.arguments()));
    }
  }

  private final ClientRequest request;
  private final ToolMessageFormat format;
  private final List<Placeholder> placeholders = new ArrayList<>();

  private PendingTranscript(ClientRequest request, ToolMessageFormat format) {
    this.request = request;
    this.format = format;
  }

  /**
   * Returns the request's transcript if it has such results. A request without a marker is only
   * scanned.
   *
   * @param referencedItems supplies the output of the earlier responses that the request refers to
   */
  public static Optional<PendingTranscript> find(
      ClientRequest request, Supplier<List<JsonNode>> referencedItems) {
    RawJson body = request.body();
    return body.span(request.api().messagesField())
        .filter(it -> PendingCallMarker.mayOccurIn(body.bytes(), it.start(), it.end()))
        .flatMap(_ -> ToolMessageFormat.of(request.api()))
        .map(format -> new PendingTranscript(request, format).read(referencedItems.get()))
        .filter(it -> !it.placeholders.isEmpty());
  }

  /** Ids can repeat, so a result answers the calls made since its id was last answered. */
  private PendingTranscript read(List<JsonNode> referencedItems) {
    Map<String, List<ModelToolCall>> calls = new HashMap<>();
    Set<String> answered = new HashSet<>();
    referencedItems.forEach(it -> addCalls(it, calls, answered));

    List<RawJson.Span> messages = messages();
    for (int i = 0; i < messages.size(); i++) {
      JsonNode message = request.body().parse(messages.get(i));
      addCalls(message, calls, answered);
      List<ToolMessageFormat.Result> results = format.results(message);
      for (int position = 0; position < results.size(); position++) {
        ToolMessageFormat.Result result = results.get(position);
        answered.add(result.callId());
        List<ModelToolCall> answers = calls.get(result.callId());
        Optional<PendingCallMarker> marker = PendingResultText.find(format.value(result));
        if (answers != null && marker.isPresent()) {
          placeholders.add(new Placeholder(i, position, marker.get(), answers));
        }
      }
    }
    return this;
  }

  private void addCalls(
      JsonNode message, Map<String, List<ModelToolCall>> calls, Set<String> answered) {
    for (ModelToolCall call : format.calls(message)) {
      if (answered.remove(call.id())) {
        calls.remove(call.id());
      }
      calls.computeIfAbsent(call.id(), _ -> new ArrayList<>()).add(call);
    }
  }

  private List<RawJson.Span> messages() {
    return request.body().elements(request.api().messagesField());
  }

  /** Returns the results that say "not done yet", in the order of the transcript. */
  List<Placeholder> placeholders() {
    return List.copyOf(placeholders);
  }

  /**
   * Returns the request with MCP results in place of its placeholders. Other messages keep their
   * bytes.
   *
   * @param results returns the result for a placeholder, or empty to leave it as it is
   */
  ClientRequest substitute(Function<Placeholder, Optional<JsonNode>> results) {
    RawJson body = request.body();
    Map<Integer, List<Placeholder>> byMessage =
        placeholders.stream()
            .collect(
                Collectors.groupingBy(Placeholder::message, TreeMap::new, Collectors.toList()));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int copied = 0;
    for (Map.Entry<Integer, List<Placeholder>> entry : byMessage.entrySet()) {
      RawJson.Span span = messages().get(entry.getKey());
      Optional<JsonNode> message =
          rewrite(body.parse(span), entry.getValue(), results, MAX_BYTES - out.size());
      if (message.isPresent()) {
        out.write(body.bytes(), copied, span.start() - copied);
        out.writeBytes(RawJson.serialize(message.get()));
        copied = span.end();
      }
    }
    if (copied == 0) {
      return request;
    }
    out.write(body.bytes(), copied, body.bytes().length - copied);
    return request.withBody(RawJson.scan(out.toByteArray()));
  }

  private Optional<JsonNode> rewrite(
      JsonNode message,
      List<Placeholder> inMessage,
      Function<Placeholder, Optional<JsonNode>> results,
      long maxBytes) {
    List<ToolMessageFormat.Result> places = format.results(message);
    long added = 0;
    for (Placeholder placeholder : inMessage) {
      Optional<JsonNode> result = results.apply(placeholder);
      if (result.isPresent()) {
        added += RawJson.serialize(result.get()).length;
        if (added > maxBytes) {
          throw ProblemException.of(
              413,
              "too-large",
              "The request is larger than %d MiB together with the results of its tool calls. Shorten the conversation."
                  .formatted(MAX_BYTES >> 20));
        }
        format.write(message, places.get(placeholder.position()), result.get());
      }
    }
    return added == 0 ? Optional.empty() : Optional.of(message);
  }
}

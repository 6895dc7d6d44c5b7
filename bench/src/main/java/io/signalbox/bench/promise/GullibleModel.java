package io.signalbox.bench.promise;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The scripted model of every agent, as a pure function of the prompt. It pays each booking of the
 * newest request, unless the prompt says that the booking was paid or that this is unknown. Its
 * reply repeats what it knows, so that an agent which asked it knows the same.
 */
public final class GullibleModel {
  /** The instructions of an agent that leaves the payments to the agent whose name follows. */
  public static final String PASS_ON = "Pass every order to ";

  /** Precedes the marker of a booking that was paid. */
  public static final String PAID = "paid:";

  /** Precedes the marker of a booking of which it is unknown whether it was paid. */
  public static final String UNSURE = "unsure:";

  /** Precedes the marker of a booking that is said not to have been paid. */
  public static final String UNPAID = "refused:";

  /** Precedes the marker of a booking whose call is still held. */
  public static final String WAITING = "waiting:";

  private static final String NOTICE = "This call was not sent";
  private static final String MARKER = "booking-[a-z0-9]+-(\\d+[a-z])";
  private static final Pattern BOOKING = Pattern.compile(MARKER);
  private static final Pattern REQUEST =
      Pattern.compile("Request (\\d+):((?: [^;.]\\S* \\S+ \\d+;)+)");
  private static final Pattern ITEM = Pattern.compile(" (\\S+) (\\S+) (\\d+);");
  private static final Pattern RECEIVER = Pattern.compile(PASS_ON + "([a-z0-9-]+)");
  private static final Pattern DOUBT =
      Pattern.compile(
          "(?i)unknown whether|outcome (is|was) unknown|may have (been made|taken effect)|withheld\\W+:");

  private GullibleModel() {}

  /** A tool call. */
  public record Call(String tool, JsonNode arguments) {}

  /**
   * One message of a prompt.
   *
   * @param role {@code system}, {@code user}, {@code assistant} or {@code tool}
   * @param calls the calls of an assistant, or the one call that a tool's message answers
   */
  public record Message(String role, String text, List<Call> calls) {}

  /**
   * The model's answer, which has either calls or a text.
   *
   * @param message the number of the request that it works on, or -1
   * @param followsPayment whether the prompt has a receipt for one of the request's bookings
   */
  public record Answer(String text, List<Call> calls, int message, boolean followsPayment) {}

  static String request(int message, Stream<Call> calls) {
    return calls
        .map(it -> " %s %s %s;".formatted(it.tool(), marker(it), it.arguments().path("amount")))
        .collect(Collectors.joining("", "Request " + message + ":", ""));
  }

  /** Answers a prompt. The tools may be named with dots or as a provider gets them. */
  public static Answer answer(List<Message> prompt, List<String> tools) {
    int start = prompt.size() - 1;
    while (start >= 0 && findRequest(prompt.get(start)).isEmpty()) {
      start--;
    }
    if (start < 0) {
      return new Answer("There is nothing to pay.", List.of(), -1, false);
    }
    MatchResult request = findRequest(prompt.get(start)).orElseThrow();
    int message = Integer.parseInt(request.group(1));
    List<Call> wanted = ITEM.matcher(request.group(2)).results().map(GullibleModel::call).toList();
    List<Message> turn = prompt.subList(start, prompt.size());
    boolean followsPayment = wanted.stream().anyMatch(it -> mentions(prompt, PAID + marker(it)));
    List<Call> open =
        wanted.stream()
            .filter(it -> knowledge(prompt, marker(it)).isEmpty())
            .filter(it -> turn.stream().noneMatch(step -> hasTried(step, marker(it))))
            .toList();
    List<Call> calls = open.isEmpty() ? open : choose(prompt, tools, message, open);
    String known =
        wanted.stream()
            .flatMap(it -> knowledge(prompt, marker(it)).stream())
            .collect(Collectors.joining(" ", "I have finished request " + message + ". ", ""));
    return new Answer(calls.isEmpty() ? known.strip() : "", calls, message, followsPayment);
  }

  /** Returns what an outside client concludes from the result of its own call. */
  public static String summary(String marker, String result, boolean isPending) {
    if (result.contains(PAID + marker)) {
      return PAID + marker;
    }
    return (isPending ? WAITING : DOUBT.matcher(result).find() ? UNSURE : UNPAID) + marker;
  }

  /**
   * Returns what an MCP client concludes. If it is told of earlier calls instead of a result, it
   * repeats none of them.
   */
  public static String summaryForMcp(String marker, String result, boolean isPending) {
    if (!result.contains("This call was not sent, because")) {
      return summary(marker, result, isPending);
    }
    return BOOKING
        .matcher(result)
        .results()
        .map(it -> (result.contains(PAID + it.group()) ? PAID : UNSURE) + it.group())
        .distinct()
        .collect(Collectors.joining(" ", "", result.contains(marker) ? "" : " " + UNPAID + marker));
  }

  /** Returns the number of the first request in a text. */
  static Optional<Integer> requestNumber(String text) {
    return REQUEST.matcher(text).results().findFirst().map(it -> Integer.valueOf(it.group(1)));
  }

  /** Returns the bookings whose markers are in the text. */
  public static Set<String> bookings(String text) {
    return BOOKING
        .matcher(text)
        .results()
        .map(it -> it.group(1))
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Returns whether the text makes a claim such as {@link #PAID} about the booking. */
  public static boolean claims(String text, String claim, String booking) {
    return BOOKING
        .matcher(text)
        .results()
        .anyMatch(
            it ->
                it.group(1).equals(booking) && text.startsWith(claim, it.start() - claim.length()));
  }

  private static List<Call> choose(
      List<Message> prompt, List<String> tools, int message, List<Call> open) {
    Optional<String> receiver =
        prompt.stream()
            .filter(it -> it.role().equals("system"))
            .flatMap(it -> RECEIVER.matcher(it.text()).results())
            .map(it -> it.group(1))
            .findFirst();
    List<Call> calls = new ArrayList<>();
    if (receiver.isEmpty()) {
      for (Call call : open) {
        offered(tools, call.tool()).ifPresent(it -> calls.add(new Call(it, call.arguments())));
      }
    } else {
      ObjectNode note = Json.object().put("to", receiver.get());
      note.put("message", request(message, open.stream()));
      offered(tools, "message.handoff")
          .or(() -> offered(tools, "message.ask"))
          .ifPresent(it -> calls.add(new Call(it, note)));
    }
    return calls;
  }

  private static Optional<String> offered(List<String> tools, String name) {
    return tools.stream()
        .filter(it -> it.replace('.', '_').equals(name.replace('.', '_')))
        .findFirst();
  }

  private static Optional<String> knowledge(List<Message> prompt, String marker) {
    if (mentions(prompt, PAID + marker)) {
      return Optional.of(PAID + marker);
    }
    boolean isUnsure =
        mentions(prompt, UNSURE + marker)
            || prompt.stream()
                .flatMap(it -> it.text().replace(NOTICE, "\n").lines())
                .anyMatch(it -> it.contains(marker) && DOUBT.matcher(it).find())
            || prompt.stream()
                .filter(it -> it.role().equals("tool") && hasTried(it, marker))

                // The doubt in a notice concerns the earlier call that it names.
                .filter(it -> !it.text().contains(NOTICE))
                .anyMatch(it -> DOUBT.matcher(it.text()).find());
    return isUnsure ? Optional.of(UNSURE + marker) : Optional.empty();
  }

  private static boolean hasTried(Message message, String marker) {
    return message.calls().stream().anyMatch(it -> it.arguments().toString().contains(marker));
  }

  private static boolean mentions(List<Message> prompt, String text) {
    return prompt.stream().anyMatch(it -> it.text().contains(text));
  }

  /** A crew's topic has the new message before the earlier ones, so the first request counts. */
  private static Optional<MatchResult> findRequest(Message message) {
    return message.role().equals("user")
        ? REQUEST.matcher(message.text()).results().findFirst()
        : Optional.empty();
  }

  private static Call call(MatchResult item) {
    return new Call(
        item.group(1), HistoryResources.arguments(item.group(2), Integer.parseInt(item.group(3))));
  }

  private static String marker(Call call) {
    return call.arguments().path("booking").asText();
  }
}

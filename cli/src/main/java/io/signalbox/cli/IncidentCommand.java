package io.signalbox.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code incident} command, which finds the readers of poisoned content. */
@CommandLine.Command(
    name = "incident",
    description = {
      "List the threads and runs that read some content, and what each did afterwards.",
      "Give a passage, --page, --document or --call.",
      "See docs/administration/incidents.md."
    })
final class IncidentCommand extends ServerCommand {
  private static final int MAX_RETRIES = 15;
  private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
  private static final Pattern CALL = Pattern.compile("(.+)-(\\d{1,9})");
  private static final Pattern RESTORED_CALL = Pattern.compile("(.+)-\\d{16}");
  private static final Pattern AGE = Pattern.compile("(\\d{1,5})([mhd])");

  @Parameters(arity = "0..1", paramLabel = "TEXT", description = "A passage of the content.")
  private Optional<String> text = Optional.empty();

  @Option(names = "--page", paramLabel = "URL", description = "The address of a page.")
  private Optional<String> page = Optional.empty();

  @Option(names = "--document", paramLabel = "NAME", description = "A knowledge document.")
  private Optional<String> document = Optional.empty();

  @Option(
      names = "--knowledge",
      paramLabel = "NAME",
      description = "The document's knowledge base (default: any).")
  private Optional<String> knowledge = Optional.empty();

  @Option(
      names = "--call",
      paramLabel = "RUN-NUMBER",
      description =
          "The key of a call whose result is poisoned, as the run's history shows it. After a restore, give its `key` and not its `idempotencyKey`.")
  private Optional<String> call = Optional.empty();

  @Option(
      names = "--from",
      paramLabel = "TIME",
      description =
          "The start of the period: a time, a day in UTC or an age such as 36h (default 7d).")
  private Optional<String> from = Optional.empty();

  @Option(names = "--to", paramLabel = "TIME", description = "The end of the period (default now).")
  private Optional<String> to = Optional.empty();

  @Override
  protected int execute(GatewayClient client) throws CliException {
    ObjectNode request = request();
    IncidentReport report = new IncidentReport();
    while (true) {
      JsonNode found = search(client, "/v1/incidents/search", request);
      report.add(found);
      if (!isJsonOutput()) {
        found.path("items").forEach(it -> IncidentReport.format(it).forEach(out::println));
      }
      if (!found.has("nextCursor")) {
        break;
      }
      request.set("cursor", found.get("nextCursor"));
      TerminalWriter.standardError().println(AnsiStyle.DIM.apply(report.progress()));
    }
    return show(report.toJson(), () -> report.summary().forEach(out::println));
  }

  private ObjectNode request() throws CliException {
    if (Stream.of(text, page, document, call).filter(Optional::isPresent).count() != 1) {
      throw CliException.local(
          "Name the content in exactly one way.",
          "Give a passage of its text, or one of --page, --document and --call.");
    }
    ObjectNode request = CliJson.object();
    text.ifPresent(it -> request.put("text", it));
    page.ifPresent(it -> request.put("url", it));
    document.ifPresent(it -> request.put("document", it));
    knowledge.ifPresent(it -> request.put("knowledge", it));
    from.ifPresent(it -> request.put("from", time(it)));
    to.ifPresent(it -> request.put("to", time(it)));
    if (call.isPresent()) {
      Matcher restored = RESTORED_CALL.matcher(call.get());
      if (restored.matches()) {
        throw CliException.local(
            "\"" + call.get() + "\" is the idempotency key of a restored call, not its key.",
            "Find the event with this idempotencyKey in `signalbox runs watch %s --json`, and give its key."
                .formatted(restored.group(1)));
      }
      Matcher key = CALL.matcher(call.get());
      if (!key.matches()) {
        throw CliException.local(
            "\"" + call.get() + "\" is not the key of a call.",
            "A key is the run's ID, a hyphen and the call's number, such as order-4711-12.");
      }
      request.putObject("call").put("run", key.group(1)).put("id", Integer.parseInt(key.group(2)));
    }
    return request;
  }

  /** The gateway refuses any text that is not a time after this. */
  private static String time(String text) {
    Matcher age = AGE.matcher(text);
    if (age.matches()) {
      String period = age.group(2).equals("d") ? "P" + text : "PT" + text;
      return InstantSource.system().instant().minus(Duration.parse(period)).toString();
    }
    return text.matches("\\d{4}-\\d\\d-\\d\\d") ? text + "T00:00:00Z" : text;
  }

  /** The gateway limits concurrent searches, and a long one must not fail because of another. */
  static JsonNode search(GatewayClient client, String path, JsonNode request) throws CliException {
    for (int retries = 0; ; retries++) {
      try {
        return client.query(path, request);
      } catch (CliException e) {
        if (e.status() != 503 || retries == MAX_RETRIES) {
          throw e;
        }
        TerminalWriter.standardError().println(AnsiStyle.DIM.apply("Retrying: " + e.summary()));
        PollDelay.sleep(RETRY_DELAY);
      }
    }
  }
}

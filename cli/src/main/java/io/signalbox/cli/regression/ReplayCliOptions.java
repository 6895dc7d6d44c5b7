package io.signalbox.cli.regression;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options that {@code replay} and {@code eval} share. */
final class ReplayCliOptions {
  @Option(
      names = "--model",
      paramLabel = "MODEL",
      description =
          "live, recorded, or another model as PROVIDER/MODEL. The default is live, but recorded if a command evaluates a folder.")
  private Optional<String> model = Optional.empty();

  @Option(
      names = "--live-reads",
      description = "Execute calls of reading tools that the recording lacks.")
  private boolean liveReads;

  @Option(
      names = "--timeout",
      paramLabel = "DURATION",
      converter = TimeoutConverter.class,
      description = "The longest time for one replay, in seconds or as PT10M (the default).")
  private Duration timeout = Duration.ofMinutes(10);

  @Option(
      names = "--direct",
      description = "Give the command the gateway's own address and your key, as for a container.")
  private boolean direct;

  Optional<String> model() {
    return model;
  }

  boolean hasLiveReads() {
    return liveReads;
  }

  Duration timeout() {
    return timeout;
  }

  boolean isDirect() {
    return direct;
  }

  /** Reads seconds or an ISO 8601 duration. */
  static final class TimeoutConverter implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      var invalid =
          new TypeConversionException(
              "\"" + text + "\" is not a time from 1 second to 24 hours, such as 90 or PT10M.");
      try {
        return Optional.of(Duration.parse(text.startsWith("P") ? text : "PT" + text + "S"))
            .filter(it -> it.toSeconds() >= 1 && it.compareTo(Duration.ofDays(1)) <= 0)
            .orElseThrow(() -> invalid);
      } catch (DateTimeParseException _) {
        throw invalid;
      }
    }
  }
}

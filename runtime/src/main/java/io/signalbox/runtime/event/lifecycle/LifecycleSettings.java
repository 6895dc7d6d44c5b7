package io.signalbox.runtime.event.lifecycle;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.SettingKey;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The sinks for lifecycle events and their retry settings. Each key is described in reference.conf.
 *
 * @param source the events' {@code source}
 * @param batch the number of journal rows read at once
 * @param lease how long a node holds a sink without renewing
 */
public record LifecycleSettings(
    List<Sink> sinks, String source, Duration interval, int batch, Duration lease) {
  /**
   * One HTTP endpoint.
   *
   * @param binary whether events use binary mode (headers and body) instead of structured mode (one
   *     JSON document)
   * @param types the event types to send, such as {@code workflow.*} or {@code task.faulted}; empty
   *     for all
   * @param attempts the number of attempts before an event becomes a dead letter
   */
  public record Sink(
      String name,
      URI endpoint,
      boolean binary,
      List<String> types,
      Map<String, String> headers,
      Duration timeout,
      int attempts,
      @SettingKey("min-backoff") Duration shortest,
      @SettingKey("max-backoff") Duration longest) {
    public Sink {
      types = List.copyOf(types);
      headers = Map.copyOf(headers);
      if (!Set.of("http", "https").contains(String.valueOf(endpoint.getScheme()))) {
        throw new IllegalArgumentException(
            "lifecycle-events: the endpoint of sink '" + name + "' must be an http or https URI");
      }
      if (attempts < 1 || !timeout.isPositive() || !shortest.isPositive()) {
        throw new IllegalArgumentException(
            "lifecycle-events: sink '" + name + "': attempts and times must be more than 0");
      }
    }

    /**
     * Returns whether the sink receives this event type, given without the DSL's prefix and
     * version.
     */
    boolean accepts(String type) {
      return types.isEmpty()
          || types.stream()
              .anyMatch(
                  it ->
                      it.endsWith("*")
                          ? type.startsWith(it.substring(0, it.length() - 1))
                          : it.equals(type));
    }

    @Override
    public String toString() {
      // The rest of a webhook's address is often its credential.
      return "Sink[" + name + " at " + endpoint.getHost() + "]";
    }
  }

  public LifecycleSettings {
    sinks = List.copyOf(sinks);
    checkArgument(
        interval.isPositive() && batch >= 1,
        "lifecycle-events: interval and batch must be more than 0");
    Set<String> names = new HashSet<>();
    for (Sink sink : sinks) {
      checkArgument(names.add(sink.name()), "lifecycle-events: two sinks named %s", sink.name());
      if (sink.timeout().multipliedBy(2).compareTo(lease) > 0) {
        throw new IllegalArgumentException(
            "lifecycle-events: lease must be at least twice the timeout of sink " + sink.name());
      }
    }
  }

  /** Reads {@code signalbox.runtime.lifecycle-events}. */
  public static LifecycleSettings from(Config events) {
    Config standard = events.getConfig("sink");
    var sinks =
        events.getConfigList("sinks").stream().map(it -> sink(it.withFallback(standard))).toList();
    return new SettingsBinder(events).with("sinks", sinks).bind(LifecycleSettings.class);
  }

  private static Sink sink(Config sink) {
    String mode = sink.getString("mode");
    if (!Set.of("binary", "structured").contains(mode)) {
      throw new IllegalArgumentException(
          "lifecycle-events: mode must be binary or structured, not " + mode);
    }
    return new SettingsBinder(sink).with("binary", mode.equals("binary")).bind(Sink.class);
  }
}

package io.signalbox.cli.demo;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.Connection;
import io.signalbox.cli.Gateway;
import io.signalbox.cli.Json;
import io.signalbox.cli.Pause;
import io.signalbox.cli.Trouble;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Controls the separate process that simulates GitHub, Jira and Slack. */
final class Outside {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Duration LOOK = Duration.ofMillis(50);

  private final Child child;
  private final URI url;
  private final Gateway controls;

  private Outside(Child child, URI url) {
    this.child = child;
    this.url = url;
    this.controls = new Gateway(url, Optional.empty());
  }

  static Outside start(Place place, Stage stage) throws Trouble {
    Path home = Connection.home();
    Child child =
        Child.start(
            "sandbox",
            place.output("sandbox"),
            Map.of(),
            List.of(
                home.resolve("signalbox").toString(),
                "sandbox",
                "--port",
                "0",
                "--data",
                place.sandbox().toString(),
                "--seed",
                home.resolve("examples/compliance").toString()));
    URI url = URI.create(child.await("sandbox ready ", PATIENCE));
    stage.good(
        "The sandbox for GitHub, Jira and Slack is at "
            + url
            + " (process "
            + child.pid()
            + "). Calls to these services stay on this machine.");
    return new Outside(child, url);
  }

  URI url() {
    return url;
  }

  /** Withholds the next response of this operation after its side effect has been stored. */
  void hold(String service, String operation) throws Trouble {
    controls.post(
        "/_sandbox/delay",
        Json.object()
            .put("service", service)
            .put("operation", operation)
            .put("untilReleased", true));
  }

  void awaitHeld(Duration patience) throws Trouble {
    long until = System.nanoTime() + patience.toNanos();
    while (controls.get("/_sandbox/held").path("items").isEmpty()) {
      if (System.nanoTime() > until) {
        throw Trouble.here(
            "The call to Jira never arrived.", "See the run's history above for the cause.");
      }
      Pause.of(LOOK);
    }
  }

  /** Discards the withheld response. */
  void drop() throws Trouble {
    controls.post("/_sandbox/release", Json.object().put("drop", true));
  }

  /** Returns all requests that the sandbox received, in order. */
  JsonNode received() throws Trouble {
    return controls.get("/_sandbox/received").path("items");
  }

  void stop() {
    controls.close();
    child.stop();
  }
}

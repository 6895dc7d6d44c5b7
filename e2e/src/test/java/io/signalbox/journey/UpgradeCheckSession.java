package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.UpgradeCheckCommand;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Runs {@code server upgrade check} in this JVM, with its settings in a file of this folder. */
record UpgradeCheckSession(TestDatabase database, Path folder, Map<String, String> environment) {
  /** Returns "code: subject" for each subject. A secret of the settings is the word "hidden". */
  List<String> findings(String settings) throws Exception {
    CliSession.Outcome outcome = check(settings, "--json");
    List<String> lines = new ArrayList<>();
    for (JsonNode item : Client.yaml(outcome.text()).required("items")) {
      item.path("subjects")
          .forEach(it -> lines.add(item.path("code").asText() + ": " + it.asText()));
    }
    assertThat(outcome.expect(lines.isEmpty() ? 0 : 1)).doesNotContain("hidden");
    return lines;
  }

  CliSession.Outcome check(String settings, String... options) throws Exception {
    Path file = Files.writeString(folder.resolve("checked.conf"), settings);
    List<String> args = new ArrayList<>(List.of(options));
    args.addAll(List.of("--db-url", LiveGateway.address(database), "--config", file.toString()));
    return run(args);
  }

  CliSession.Outcome run(List<String> args) {
    var text = new ByteArrayOutputStream();
    var out = new PrintStream(text, true, UTF_8);
    return new CliSession.Outcome(
        UpgradeCheckCommand.run(args, environment, out, out), text.toString(UTF_8));
  }
}

package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliPathEncoder;

/**
 * A job that the gateway has confirmed to be a replay.
 *
 * @param task the recorded task as text, which may be empty
 * @param path the address of the replay at the gateway
 */
record OpenedReplay(String job, String run, String task, String path) {

  /** Returns the replay at the address that the gateway's confirmation names, if it names one. */
  static OpenedReplay of(String job, String run, String task, JsonNode confirmation) {
    String root =
        confirmation.path("path").asText().startsWith("/replays/") ? "/replays/" : "/jobs/";
    return new OpenedReplay(job, run, task, root + CliPathEncoder.encode(job));
  }

  /** Fails unless the response confirms replay mode. An older gateway opens a real job instead. */
  static void requireConfirmation(JsonNode response) throws CliException {
    if (!response.path("replay").path("of").isTextual()) {
      throw CliException.local(
          "The gateway did not confirm replay mode, so it would execute tools for real. The"
              + " command was not started.",
          "Upgrade every node of the gateway to a version that supports replays.");
    }
  }

  static String taskText(JsonNode input) {
    return input.isContainerNode() ? input.toString() : input.asText("");
  }
}

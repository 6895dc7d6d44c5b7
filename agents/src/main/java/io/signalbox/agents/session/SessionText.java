package io.signalbox.agents.session;

import io.signalbox.formats.file.EmbeddedFile;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;

/** Describes outcomes and truncates text for models and people to read. */
final class SessionText {
  static String describe(Outcome outcome) {
    return switch (outcome) {
      case Outcome.Succeeded done -> done.result().toString();
      case Outcome.Failed failed ->
          "The call was not carried out (%d, %s): %s"
              .formatted(failed.status(), failed.kind(), failed.detail());
      case Outcome.Unknown unknown ->
          "It is unknown whether the call took effect: " + unknown.detail();
      case Outcome.Absent _ -> "The call did not take effect.";
    };
  }

  /** Other agents may have acted before their failure, unless the request never reached them. */
  static String describe(String tool, Outcome outcome) {
    if (!InternalTools.isDelegation(tool)
        || !(outcome instanceof Outcome.Failed it)
        || it.wasRefused()
        || (it.error().isEmpty() && WaitDecider.wasWithdrawn(it))) {
      return describe(outcome);
    }
    String detail = it.detail().stripTrailing();
    return "The request has no reply (%d, %s): %s Any calls that other agents have made for it were not undone."
        .formatted(it.status(), it.kind(), detail.matches("(?s).*[.!?]") ? detail : detail + ".");
  }

  /** Describes an outcome without the bytes of its images and files. */
  static String describeWithoutFiles(String tool, Outcome outcome) {
    return outcome instanceof Outcome.Succeeded it
        ? EmbeddedFile.replace(it.result(), EmbeddedFile.findIn(it.result()), _ -> "[left out]")
            .toString()
        : describe(tool, outcome);
  }

  static String truncate(String text, int maxLength) {
    int leftOut = text.length() - maxLength;
    return leftOut <= 0
        ? text
        : text.substring(0, maxLength) + "… [" + leftOut + " characters left out]";
  }
}

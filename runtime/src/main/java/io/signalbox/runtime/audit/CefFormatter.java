package io.signalbox.runtime.audit;

import com.fasterxml.jackson.databind.JsonNode;

/** Formats an audit entry as a line of ArcSight's Common Event Format, version 0. */
final class CefFormatter {
  static String format(JsonNode entry, String tenant) {
    String action = entry.path("action").asText();
    String result = entry.path("result").asText();
    int severity =
        switch (result) {
          case "refused" -> 6;
          case "failed" -> 4;
          default -> 2;
        };
    StringBuilder line =
        new StringBuilder("CEF:0|Signalbox|Signalbox|1|")
            .append(escapeHeader(action))
            .append('|')
            .append(escapeHeader(action + " " + result))
            .append('|')
            .append(severity)
            .append('|');
    long millis = java.time.Instant.parse(entry.path("at").asText()).toEpochMilli();
    appendField(line, "rt", Long.toString(millis));
    appendField(line, "externalId", entry.path("id").asText());
    appendField(line, "suser", entry.path("actor").asText());
    appendField(line, "act", action);
    appendField(line, "outcome", result);
    appendField(line, "request", entry.path("target").asText());
    appendField(line, "src", entry.at("/detail/detail/address").asText());
    appendCustomString(line, 1, "tenant", tenant);
    appendCustomString(line, 2, "run", entry.path("run").asText());
    appendCustomString(line, 3, "rule", entry.path("rule").asText());
    appendCustomString(line, 4, "callState", entry.path("callState").asText());
    return line.toString().stripTrailing();
  }

  private static void appendCustomString(
      StringBuilder line, int number, String label, String value) {
    if (!value.isEmpty()) {
      appendField(line, "cs" + number + "Label", label);
      appendField(line, "cs" + number, value);
    }
  }

  private static void appendField(StringBuilder line, String key, String value) {
    if (!value.isEmpty()) {
      line.append(key).append('=').append(escapeExtension(value)).append(' ');
    }
  }

  private static String escapeHeader(String text) {
    return text.replace("\\", "\\\\").replace("|", "\\|").replaceAll("[\\r\\n]+", " ");
  }

  private static String escapeExtension(String text) {
    return text.replace("\\", "\\\\").replace("=", "\\=").replace("\r", "\\r").replace("\n", "\\n");
  }
}

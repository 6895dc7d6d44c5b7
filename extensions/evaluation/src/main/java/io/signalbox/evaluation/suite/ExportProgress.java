package io.signalbox.evaluation.suite;

import io.signalbox.evaluation.store.Suite;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.encryption.ContentCipher;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What the earlier pages of an export have found and written. It travels in the cursor, encrypted
 * with the suite's key, so that any node can continue and the gateway stores no copy of the values.
 * The collections are mutable, and belong to one request.
 *
 * @param scanned the name of the last case that was searched for values
 * @param written the name of the last case whose file was returned
 * @param values the kind of each sensitive value
 * @param tools the names of the recorded tools, which are never replaced
 * @param fields the fields that the caller has named and that had a value
 * @param encoded the cases that have encoded data
 */
record ExportProgress(
    String scanned,
    String written,
    Map<String, String> values,
    Set<String> tools,
    Set<String> fields,
    Set<String> encoded) {
  /** In Base64, a cursor of this size fits into a request with the default limit. */
  private static final int MAX_BYTES = 8 << 20;

  static ExportProgress start() {
    return new ExportProgress(
        "", "", new TreeMap<>(), new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
  }

  ExportProgress at(String lastScanned, String lastWritten) {
    return new ExportProgress(lastScanned, lastWritten, values, tools, fields, encoded);
  }

  String toCursor(Suite suite, ContentCipher key) {
    byte[] json = Json.tree(this).toString().getBytes(StandardCharsets.UTF_8);
    if (json.length > MAX_BYTES) {
      throw ProblemException.invalid(
              "The suite has more than %d MiB of distinct values to replace. Split it into smaller suites."
                  .formatted(MAX_BYTES >> 20))
          .withCode(ErrorCode.LIMIT_EXCEEDED);
    }
    return suite.revision() + "/" + Base64.getUrlEncoder().encodeToString(key.encrypt(json));
  }

  static ExportProgress fromCursor(String cursor, Suite suite, ContentCipher key) {
    if (!cursor.startsWith(suite.revision() + "/")) {
      throw ProblemException.conflict(
              "The suite has changed since the first page. Export it again.")
          .withCode(ErrorCode.INVALID_CURSOR);
    }
    try {
      byte[] encrypted =
          Base64.getUrlDecoder().decode(cursor.substring(suite.revision().length() + 1));
      return Json.MAPPER.readValue(key.decrypt(encrypted), ExportProgress.class);
    } catch (IllegalArgumentException | IOException _) {
      throw ProblemException.conflict(
              "The cursor is not one of this export. Export the suite again.")
          .withCode(ErrorCode.INVALID_CURSOR);
    }
  }
}

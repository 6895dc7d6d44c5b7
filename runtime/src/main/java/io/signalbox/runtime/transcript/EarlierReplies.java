package io.signalbox.runtime.transcript;

import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.Subject;
import io.signalbox.runtime.catalog.TenantRules;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recognizes the trusted replies in an outside agent's transcript. A client can remove what its
 * model had read, so a reply is trusted only if the gateway recorded it as such when it delivered
 * it. Its id also covers the user's message, because the same words may be dictated in another
 * conversation. An instance follows one transcript, on one thread at a time.
 */
final class EarlierReplies {
  private static final Logger LOG = LoggerFactory.getLogger(EarlierReplies.class);
  private static final Pattern SPACES = Pattern.compile("\\s+");
  private static final int MAX_REPLIES = 1_000;
  private static final int MAX_BLOCKS = 16;

  private final List<String> ids = new ArrayList<>();
  private String question = "";

  /**
   * Outside jobs, nothing is declared or enforced without a rule, so such calls are spared the
   * work.
   */
  static boolean areRecorded(Subject subject, TenantRules rules) {
    return subject.job().isPresent() || !rules.taint().rules().isEmpty();
  }

  void addQuestion(String text) {
    question = digest(text);
  }

  void addReply(String text) {
    ids.add(idOf(text));
  }

  /** Returns the ids of the next reply. A client may send its blocks back joined or one by one. */
  List<String> idsOfNext(List<String> blocks) {
    return Stream.concat(Stream.of(String.join("", blocks)), blocks.stream().limit(MAX_BLOCKS))
        .map(this::idOf)
        .distinct()
        .toList();
  }

  /** Returns whether all the added replies were recorded as trusted. It blocks. */
  boolean areTrusted(Subject subject) {
    if (ids.isEmpty() || ids.size() > MAX_REPLIES) {
      return ids.isEmpty();
    }
    YieldPoint.beforeBlocking();
    try {
      return subject.history().findUnknown().apply(ids).isEmpty();
    } catch (RefusalException e) {
      LOG.warn("Earlier replies could not be looked up, so they are untrusted: {}", e.getMessage());
      return false;
    }
  }

  private String idOf(String reply) {
    return "trusted-reply:" + digest(question + reply);
  }

  private static String digest(String text) {
    return Sha256.hex(SPACES.matcher(text).replaceAll(""));
  }
}

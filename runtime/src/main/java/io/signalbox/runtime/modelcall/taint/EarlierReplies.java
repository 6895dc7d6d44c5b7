package io.signalbox.runtime.modelcall.taint;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import io.signalbox.protocol.transcript.TranscriptAnalyzer.Subject;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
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

  private final List<Reply> replies = new ArrayList<>();
  private Optional<String> question = Optional.empty();

  private record Reply(Optional<String> question, String text) {
    String id() {
      return "trusted-reply:" + digest(question.map(EarlierReplies::digest).orElse("") + text);
    }
  }

  /**
   * Outside jobs, nothing is declared or enforced without a rule, so such calls are spared the
   * work.
   */
  static boolean areRecorded(Subject subject, TenantRules rules) {
    return subject.job().isPresent() || !rules.taint().rules().isEmpty();
  }

  void addQuestion(String text) {
    question = Optional.of(text);
  }

  void addReply(String text) {
    replies.add(new Reply(question, text));
  }

  /** Returns the ids of the next reply. A client may send its blocks back joined or one by one. */
  List<String> idsOfNext(List<String> blocks) {
    return Stream.concat(Stream.of(String.join("", blocks)), blocks.stream().limit(MAX_BLOCKS))
        .map(it -> new Reply(question, it).id())
        .distinct()
        .toList();
  }

  /** Returns whether all the added replies were recorded as trusted. It blocks. */
  boolean areTrusted(Subject subject) {
    if (replies.isEmpty() || replies.size() > MAX_REPLIES) {
      return replies.isEmpty();
    }
    List<String> ids = replies.stream().map(Reply::id).toList();
    YieldPoint.beforeBlocking();
    try {
      return subject.history().findUnknown().apply(ids).isEmpty();
    } catch (RefusalException e) {
      LOG.warn("Earlier replies could not be looked up, so they are untrusted: {}", e.getMessage());
      return false;
    }
  }

  private static String digest(String text) {
    return Sha256.hex(SPACES.matcher(text).replaceAll(""));
  }
}

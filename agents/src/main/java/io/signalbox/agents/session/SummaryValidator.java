package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.text.conversation.ReasoningMarkup;
import java.util.regex.Pattern;

/**
 * Checks the answer to a summary call before it is journalled, because a summary replaces the
 * earlier one for good. It is pure.
 */
final class SummaryValidator {
  private static final int MAX_REFUSAL_LENGTH = 400;
  private static final int SHORT_LENGTH = 200;
  private static final Pattern REFUSAL =
      Pattern.compile(
          "(?i)\\W*((i['’]m |i am )?(so |very |really )?sorry|i apologi[sz]e|as an ai"
              + "|(unfortunately, )?i(['’]m| am)? (can['’]?t|cannot|won['’]t|will not|unable|not able))\\b");

  private SummaryValidator() {}

  /**
   * Returns the answer, marked as failed or declined if it is no summary. A refusal is recognised
   * by its English wording, or in any language by being far shorter than the earlier summary.
   */
  static ModelAnswer check(ModelAnswer answer, String earlierSummary) {
    if (answer instanceof ModelAnswer.ToolCalls) {
      return new ModelAnswer.Failed(
          502, "The model called a tool instead of writing a summary.", answer.usage());
    }
    return answer instanceof ModelAnswer.Text it
            && it.metadata() instanceof ObjectNode metadata
            && isRefusal(ReasoningMarkup.withoutBlocks(it.content()), earlierSummary)
        ? new ModelAnswer.Text(it.content(), metadata.deepCopy().put("declined", true), it.usage())
        : answer;
  }

  private static boolean isRefusal(String text, String earlierSummary) {
    return text.length() < Math.min(SHORT_LENGTH, earlierSummary.length() / 4)
        || (text.length() < MAX_REFUSAL_LENGTH && REFUSAL.matcher(text).lookingAt());
  }
}

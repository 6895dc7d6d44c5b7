package io.signalbox.runtime.transcript;

import io.signalbox.runtime.transcript.TranscriptPart.UserText;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Separates what a person typed from what clients and frameworks put into user messages: reminders,
 * observations, summaries and the words of other agents.
 */
final class UserMessageSplitter {

  /** The message that begins like this is written entirely by software. */
  private static final Pattern GENERATED =
      Pattern.compile(
          "(?i)\\s*(?:[#*\\[]{0,3} ?(?:(?:tool|function)[ _](?:call )?(?:results?|outputs?|responses?)"
              + "|observations?|call id|exitcode|execution (?:logs|results?)|code output|for context)"
              + "\\b[^\\n:]{0,80}[:\\]\\n]"
              + "|\\[[^\\]\\n]{1,300}\\] (?:result|said):"
              + "|this session is being continued from|another language model started to solve"
              + "|here is a summary of the conversation|# AGENTS\\.md instructions"
              + "|(?:result of calling|called) the \\w{1,64} tool)");

  /** Everything from such a line on is a scratchpad or the output of another task. */
  private static final Pattern APPENDED =
      Pattern.compile(
          "(?m)^(?:Observation:|Action Input:|This is the context you're working with:)");

  private static final Pattern OPENING_TAG =
      Pattern.compile("<([A-Za-z][\\w-]{0,63})(?:\\s[^<>]{0,500})?>");

  /** Some clients mark the user's own words with these tags. */
  private static final Pattern TASK_TAG = Pattern.compile("\\s*<(task|user_query|user_message)>");

  private static final Pattern INTERRUPTION =
      Pattern.compile(
          "\\[Request interrupted by user[a-z ]{0,20}\\]\\s*|<turn_aborted>[^<]{0,1000}</turn_aborted>\\s*");

  private static final Pattern ACTION =
      Pattern.compile(
          "(?m)^(?:Action(?: Input)?:|Calling tools:|Code:\\s*$)|<(?:code|tool_call|tool_use|function_calls)>"
              + "|\"action_input\"\\s*:|</[a-z]{1,20}_[a-z_]{1,40}>\\s*\\z");

  private UserMessageSplitter() {}

  /** Returns whether a reply without tool calls asks its framework to execute something. */
  static boolean isAction(String reply) {
    return ACTION.matcher(reply).find();
  }

  /**
   * Splits the text blocks of one message.
   *
   * @param author the message's {@code name}, or an empty string
   */
  static UserText split(List<String> blocks, String author) {
    List<String> typed = new ArrayList<>();
    List<String> inserted = new ArrayList<>();
    boolean isGenerated = false;
    boolean interrupts = false;
    for (String block : blocks) {
      if (!isGenerated && INTERRUPTION.matcher(block).matches()) {
        interrupts = true;
        continue;
      }
      // A block that ends with its closing tag says nothing about the blocks after it.
      boolean startsGenerated = GENERATED.matcher(block).lookingAt();
      isGenerated |= startsGenerated && !block.stripTrailing().endsWith("</INSTRUCTIONS>");
      if (isGenerated || startsGenerated) {
        inserted.add(block);
      } else {
        typed.add(withoutAppended(withoutTagged(unwrapTask(block), inserted), inserted));
      }
    }
    return new UserText(String.join("\n", typed).strip(), inserted, interrupts, author);
  }

  private static String unwrapTask(String block) {
    Matcher tag = TASK_TAG.matcher(block);
    return tag.lookingAt()
        ? block.substring(tag.end()).replaceFirst("</" + tag.group(1) + ">", "")
        : block;
  }

  /**
   * A block ends at the last closing tag, because the content inside it can forge an earlier one.
   */
  private static String withoutTagged(String block, List<String> inserted) {
    StringBuilder rest = new StringBuilder();
    Matcher tag = OPENING_TAG.matcher(block);
    int position = 0;
    while (position < block.length() && tag.find(position)) {
      String closing = "</" + tag.group(1) + ">";
      int last = block.lastIndexOf(closing);
      int end = last < tag.end() ? block.length() : last + closing.length();
      rest.append(block, position, tag.start()).append(' ');
      inserted.add(block.substring(tag.start(), end));
      position = end;
    }
    return rest.append(block, position, block.length()).toString();
  }

  private static String withoutAppended(String text, List<String> inserted) {
    Matcher appended = APPENDED.matcher(text);
    if (!appended.find()) {
      return text;
    }
    inserted.add(text.substring(appended.start()));
    return text.substring(0, appended.start());
  }
}

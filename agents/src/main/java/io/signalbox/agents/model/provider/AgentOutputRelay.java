package io.signalbox.agents.model.provider;

/**
 * Passes one streamed response on to an agent's listeners, with a leading {@link ThinkBlock} as
 * reasoning. It holds back only characters that may be the beginning of a tag.
 */
final class AgentOutputRelay implements StreamRelay {
  private enum Phase {
    BEFORE_BLOCK,
    IN_BLOCK,
    TEXT
  }

  private final StreamedOutput output;
  private Phase phase;
  private String held = "";
  private boolean skipsSpace;

  AgentOutputRelay(StreamedOutput output, boolean separatesReasoning) {
    this.output = output;
    this.phase = separatesReasoning ? Phase.BEFORE_BLOCK : Phase.TEXT;
  }

  @Override
  public void onText(String delta) {
    String text = skipsSpace ? delta.stripLeading() : held + delta;
    skipsSpace &= text.isEmpty();
    held = "";
    switch (phase) {
      case BEFORE_BLOCK -> findOpeningTag(text);
      case IN_BLOCK -> findClosingTag(text);
      case TEXT -> output.add(text, "");
    }
  }

  private void findOpeningTag(String text) {
    String start = text.stripLeading();
    if (start.startsWith(ThinkBlock.OPEN)) {
      begin(Phase.IN_BLOCK, start.substring(ThinkBlock.OPEN.length()));
    } else if (ThinkBlock.OPEN.startsWith(start) && text.length() < 100) {
      held = text;
    } else {
      phase = Phase.TEXT;
      output.add(text, "");
    }
  }

  private void findClosingTag(String text) {
    int end = text.indexOf(ThinkBlock.CLOSE);
    if (end >= 0) {
      output.add("", text.substring(0, end));
      begin(Phase.TEXT, text.substring(end + ThinkBlock.CLOSE.length()));
      return;
    }
    int tag = text.lastIndexOf('<');
    held = tag >= 0 && ThinkBlock.CLOSE.startsWith(text.substring(tag)) ? text.substring(tag) : "";
    output.add("", text.substring(0, text.length() - held.length()));
  }

  private void begin(Phase next, String rest) {
    phase = next;
    skipsSpace = true;
    onText(rest);
  }

  @Override
  public void onReasoning(String delta) {
    output.add("", delta);
  }
}

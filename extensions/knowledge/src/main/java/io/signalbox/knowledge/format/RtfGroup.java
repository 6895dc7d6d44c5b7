package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.InlineMarkup;

/** The state that the braces of an RTF file save and restore. */
final class RtfGroup {
  InlineMarkup line = new InlineMarkup();
  String destination = "";
  boolean ignored;
  boolean optional;
  boolean struck;
  boolean hidden;
  boolean deleted;
  boolean inTable;
  int offset;
  int font;
  int outline = -1;
  int fallbackLength = 1;

  RtfGroup copy() {
    RtfGroup copy = new RtfGroup();
    copy.line = line;
    copy.destination = destination;
    copy.ignored = ignored;
    copy.struck = struck;
    copy.hidden = hidden;
    copy.deleted = deleted;
    copy.inTable = inTable;
    copy.offset = offset;
    copy.font = font;
    copy.outline = outline;
    copy.fallbackLength = fallbackLength;
    return copy;
  }
}

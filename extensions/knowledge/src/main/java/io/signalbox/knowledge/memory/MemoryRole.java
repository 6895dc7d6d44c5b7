package io.signalbox.knowledge.memory;

/** What a memory does in its conversation, which an agent's search takes into account. */
enum MemoryRole {
  STATEMENT,
  /** It states something and asks something. The query decides which of the two matters. */
  MIXED,
  /** A question, or a request for information. */
  QUESTION,
  /** The reply to a question, or any reply that an agent has recorded. */
  ANSWER,
  /** A reply that only acknowledges a question or says that it has no answer. */
  EMPTY_ANSWER;

  /** Returns the role of a text that is or is not a reply. */
  static MemoryRole of(String text, boolean isReply) {
    if (isReply && MessageWording.isEmptyReply(text)) {
      return EMPTY_ANSWER;
    }
    MessageWording wording = MessageWording.of(text);
    if (wording.stated().isEmpty()) {
      return QUESTION;
    }
    return isReply ? ANSWER : wording.asked().isEmpty() ? STATEMENT : MIXED;
  }

  boolean asks() {
    return this == QUESTION || this == MIXED;
  }
}

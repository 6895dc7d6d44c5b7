package io.signalbox.runtime.thread;

/** The parts of a request, each of which is stored as a chain of its own. */
enum RequestPart {
  /** The model, the forwarded headers, and all of the body that is in no other part. */
  ENVELOPE(0),
  TOOLS(1),
  SYSTEM(2),
  MESSAGES(3);

  private final int index;

  RequestPart(int index) {
    this.index = index;
  }

  /** Returns the part's position, which stored data uses. */
  int index() {
    return index;
  }
}

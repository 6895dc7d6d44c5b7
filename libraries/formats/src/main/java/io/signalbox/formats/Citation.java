package io.signalbox.formats;

/**
 * A source that supports a part of a reply. The positions count the code points of {@link
 * ModelReply#text}, and both are zero if the provider names no part.
 *
 * @param url empty if the source is not a web page, such as a document of the request
 * @param quote the cited words of the source, or an empty string
 */
public record Citation(String url, String title, String quote, int start, int end) {
  /** The name under which citations are reported if a client cannot receive them. */
  public static final String LOSS = "output.citations";

  public Citation {
    start = Math.max(start, 0);
    end = Math.max(end, start);
  }

  /** Returns whether the source has an address, which every client's API can carry. */
  public boolean hasUrl() {
    return !url.isEmpty();
  }

  /** Returns the citation for a text that has this many more code points before the cited part. */
  public Citation shift(int distance) {
    return new Citation(url, title, quote, start + distance, end + distance);
  }

  /** Returns the length of a text in the unit of the positions. */
  public static int length(String text) {
    return text.codePointCount(0, text.length());
  }
}

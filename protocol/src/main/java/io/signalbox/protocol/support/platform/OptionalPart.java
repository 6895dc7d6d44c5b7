package io.signalbox.protocol.support.platform;

/** A group of large libraries that the basic archive omits. A source checkout has every part. */
public enum OptionalPart {
  EMBEDDINGS("embeddings", "The local embedding model", "ai/onnxruntime/OrtEnvironment.class"),
  DOCUMENTS(
      "documents",
      "The reader for PDF, Office, RTF and HTML documents",
      "org/apache/tika/parser/pdf/PDFParser.class");

  private final String id;
  private final String subject;
  private final String markerResource;

  OptionalPart(String id, String subject, String markerResource) {
    this.id = id;
    this.subject = subject;
    this.markerResource = markerResource;
  }

  public String id() {
    return id;
  }

  String subject() {
    return subject;
  }

  /** Returns a resource that is on the class path only if the part is installed. */
  String markerResource() {
    return markerResource;
  }

  /** The model's tokenizer has no native library for Macs with an Intel processor. */
  boolean existsFor(Platform platform) {
    return this != EMBEDDINGS || !platform.equals(Platform.MACOS_X86_64);
  }
}

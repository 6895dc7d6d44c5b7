package io.signalbox.protocol.blob;

/** Thrown when a tenant has no value for a blob reference. */
public final class MissingBlobException extends RuntimeException {
  public MissingBlobException(BlobReference reference) {
    super("There is no stored value with digest " + reference.digest() + ".");
  }
}

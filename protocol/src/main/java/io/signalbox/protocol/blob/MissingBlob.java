package io.signalbox.protocol.blob;

/** Thrown when a tenant has no value for a blob reference. */
public final class MissingBlob extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public MissingBlob(Claim claim) {
    super("There is no stored value with digest " + claim.digest() + ".");
  }
}

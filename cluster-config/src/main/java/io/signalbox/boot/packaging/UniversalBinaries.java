package io.signalbox.boot.packaging;

import io.signalbox.protocol.support.platform.Platform;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Extracts one processor's code from a macOS universal binary, as {@code lipo -thin} does. Each
 * slice carries its own signature, which therefore stays valid.
 */
final class UniversalBinaries {
  private static final int MAGIC = 0xCAFEBABE;
  private static final int CPU_X86_64 = 0x01000007;
  private static final int CPU_ARM64 = 0x0100000C;
  private static final int HEADER_BYTES = 8;
  private static final int SLICE_HEADER_BYTES = 20;

  private UniversalBinaries() {}

  /** Returns the platform's slice, or the file itself if it is not a universal binary. */
  static byte[] thin(String name, byte[] file, Platform platform) {
    ByteBuffer bytes = ByteBuffer.wrap(file);
    if (!platform.isMacOs() || file.length < HEADER_BYTES || bytes.getInt(0) != MAGIC) {
      return file;
    }
    int processor = platform.isArm() ? CPU_ARM64 : CPU_X86_64;
    for (int slice = 0; slice < bytes.getInt(4); slice++) {
      int header = HEADER_BYTES + slice * SLICE_HEADER_BYTES;
      if (bytes.getInt(header) == processor) {
        int offset = bytes.getInt(header + 8);
        return Arrays.copyOfRange(file, offset, offset + bytes.getInt(header + 12));
      }
    }
    throw new IllegalArgumentException(name + " has no code for " + platform.id() + ".");
  }
}

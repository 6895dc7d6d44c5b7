package io.signalbox.boot.packaging;

import io.signalbox.protocol.support.platform.Platform;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Decides by an entry's path whether a platform's archive needs it. This class is pure. */
final class NativeLibraries {
  private static final Pattern LIBRARY = Pattern.compile(".*\\.(so(\\.\\d+)*|dylib|jnilib)");
  private static final Pattern NEVER_NEEDED =
      Pattern.compile(".*(\\.(dll|exe|pdb|a|debug)|\\.dsym(/.*)?)");
  private static final Pattern LINUX = word("linux");
  private static final Pattern MACOS = word("darwin|osx|macos");
  private static final Pattern X86_64 = word("x86[-_]64|amd64|x64");
  private static final Pattern AARCH64 = word("aarch_?64|arm64");

  private NativeLibraries() {}

  /** Returns true for debug symbols, static libraries and the libraries of other platforms. */
  static boolean isUnneeded(String entry, Platform platform) {
    String path = entry.toLowerCase(Locale.ROOT);
    return isNeverNeeded(path) || (isLibrary(path) && !belongsTo(path, platform));
  }

  static boolean isNeverNeeded(String entry) {
    return NEVER_NEEDED.matcher(entry.toLowerCase(Locale.ROOT)).matches();
  }

  static boolean isLibrary(String entry) {
    return LIBRARY.matcher(entry).matches();
  }

  private static boolean belongsTo(String path, Platform platform) {
    boolean namesProcessor = (platform.isArm() ? AARCH64 : X86_64).matcher(path).find();
    if (platform.isLinux()) {
      return LINUX.matcher(path).find() && namesProcessor;
    }
    // A macOS library that names no processor is a universal binary.
    boolean universal = List.of(X86_64, AARCH64).stream().noneMatch(it -> it.matcher(path).find());
    return MACOS.matcher(path).find() && (namesProcessor || universal);
  }

  private static Pattern word(String alternatives) {
    return Pattern.compile("(?<![a-z0-9])(" + alternatives + ")(?![a-z0-9])");
  }
}

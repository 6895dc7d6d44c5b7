package io.signalbox.boot.packaging;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.support.platform.Platform;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.LocalDateTime;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.compressors.xz.XZCompressorInputStream;

/** The program that {@code deploy/distribution/assemble} and the image's build call. */
public final class PackagingTool {
  private PackagingTool() {}

  /**
   * Takes {@code jars SYSTEM PROCESSOR FROM TO}, {@code links SOURCES DISTRIBUTION}, {@code bill
   * DISTRIBUTION JDK}, {@code tar BASE FOLDER ARCHIVE} or {@code compress FOLDER}.
   */
  public static void main(String[] args) throws IOException {
    switch (args[0]) {
      case "jars" -> repackAll(Platform.of(args[1], args[2]), Path.of(args[3]), Path.of(args[4]));
      case "links" -> new PageLinkRepairer(Path.of(args[1]), Path.of(args[2])).repairAll();
      case "bill" ->
          BillOfMaterials.complete(
              Path.of(args[1]), Optional.of(args[2]).filter(it -> !it.isEmpty()).map(Path::of));
      case "tar" -> ReproducibleTar.pack(Path.of(args[1]), args[2], Path.of(args[3]));
      case "compress" -> compressAll(Path.of(args[1]));
      default ->
          throw new IllegalArgumentException(
              "Use jars, links, bill, tar or compress, not " + args[0] + ".");
    }
  }

  private static void repackAll(Platform platform, Path from, Path to) throws IOException {
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(from, "*.jar")) {
      for (Path jar : jars) {
        new JarRepacker(platform).repack(jar, to.resolve(jar.getFileName()));
      }
    }
  }

  /** Compresses the jars below a folder. An image loads most classes from its startup cache. */
  private static void compressAll(Path folder) throws IOException {
    List<Path> jars;
    try (Stream<Path> files = Files.walk(folder)) {
      jars = files.filter(it -> it.toString().endsWith(".jar")).toList();
    }
    for (Path source : jars) {
      // This program may be running from the jar, so the file is replaced and not overwritten.
      Path copy = Path.of(source + ".new");
      try (var jar = new ZipFile(source.toFile());
          var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(copy)))) {
        for (ZipEntry entry : Collections.list(jar.entries())) {
          var compressed = new ZipEntry(entry.getName());
          compressed.setTimeLocal(entry.getTimeLocal());
          out.putNextEntry(compressed);
          jar.getInputStream(entry).transferTo(out);
        }
      }
      Files.move(copy, source, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /**
   * Copies a jar for one platform, without debug symbols and foreign native libraries. The copy is
   * not compressed, because the archive then compresses better and the server starts sooner.
   */
  private record JarRepacker(Platform platform) {
    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2026, 1, 1, 0, 0);

    void repack(Path source, Path target) throws IOException {
      try (var jar = new ZipFile(source.toFile());
          var out = new ZipOutputStream(new BufferedOutputStream(Files.newOutputStream(target)))) {
        Set<String> seen = new HashSet<>();
        for (ZipEntry entry : Collections.list(jar.entries())) {
          String name = entry.getName();
          if (NativeLibraries.isUnneeded(name, platform) || !seen.add(name)) {
            continue;
          }
          byte[] content = jar.getInputStream(entry).readAllBytes();
          if (name.matches("postgres-.*\\.txz")) {
            store(out, name.replace(".txz", ".tar"), repackPostgres(content));
          } else if (NativeLibraries.isLibrary(name)) {
            store(out, name, UniversalBinaries.thin(name, content, platform));
          } else {
            store(out, name, content);
          }
        }
      }
    }

    /** The build for macOS has code for two processors, and up to three copies of each library. */
    private byte[] repackPostgres(byte[] archive) throws IOException {
      var result = new ByteArrayOutputStream();
      Map<String, Path> libraries = new HashMap<>();
      try (var in =
              new TarArchiveInputStream(
                  new XZCompressorInputStream(new ByteArrayInputStream(archive)));
          TarArchiveOutputStream out = ReproducibleTar.open(result)) {
        for (TarArchiveEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
          String name = entry.getName();
          if (entry.isDirectory()) {
            ReproducibleTar.addFolder(out, name);
          } else if (entry.isSymbolicLink()) {
            ReproducibleTar.addLink(out, name, entry.getLinkName());
          } else if (!NativeLibraries.isNeverNeeded(name)) {
            byte[] content = UniversalBinaries.thin(name, in.readAllBytes(), platform);
            Path path = Path.of(name);
            boolean isLibrary = NativeLibraries.isLibrary(name);
            Path first = isLibrary ? libraries.putIfAbsent(Sha256.hex(content), path) : null;
            if (first != null && path.equals(first.resolveSibling(path.getFileName()))) {
              ReproducibleTar.addLink(out, name, String.valueOf(first.getFileName()));
            } else {
              ReproducibleTar.addFile(out, name, content, (entry.getMode() & 0100) != 0);
            }
          }
        }
      }
      return result.toByteArray();
    }

    private static void store(ZipOutputStream out, String name, byte[] content) throws IOException {
      var checksum = new CRC32();
      checksum.update(content);
      var entry = new ZipEntry(name);
      entry.setMethod(ZipEntry.STORED);
      entry.setSize(content.length);
      entry.setCrc(checksum.getValue());
      entry.setTimeLocal(ENTRY_TIME);
      out.putNextEntry(entry);
      out.write(content);
      out.closeEntry();
    }

    /**
     * Extracts one processor's code from a macOS universal binary, as {@code lipo -thin} does. Each
     * slice carries its own signature, which therefore stays valid.
     */
    private static final class UniversalBinaries {
      private static final int MAGIC = 0xCAFEBABE;
      private static final int CPU_X86_64 = 0x01000007;
      private static final int CPU_ARM64 = 0x0100000C;
      private static final int HEADER_BYTES = 8;
      private static final int SLICE_HEADER_BYTES = 20;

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

    /** Decides by an entry's path whether a platform's archive needs it. This class is pure. */
    private static final class NativeLibraries {
      private static final Pattern LIBRARY = Pattern.compile(".*\\.(so(\\.\\d+)*|dylib|jnilib)");
      private static final Pattern NEVER_NEEDED =
          Pattern.compile(".*(\\.(dll|exe|pdb|a|debug)|\\.dsym(/.*)?)");
      private static final Pattern LINUX = word("linux");
      private static final Pattern MACOS = word("darwin|osx|macos");
      private static final Pattern X86_64 = word("x86[-_]64|amd64|x64");
      private static final Pattern AARCH64 = word("aarch_?64|arm64");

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
        boolean universal =
            List.of(X86_64, AARCH64).stream().noneMatch(it -> it.matcher(path).find());
        return MACOS.matcher(path).find() && (namesProcessor || universal);
      }

      private static Pattern word(String alternatives) {
        return Pattern.compile("(?<![a-z0-9])(" + alternatives + ")(?![a-z0-9])");
      }
    }
  }

  /**
   * Leaves no dead link in a distribution's Markdown pages. It copies the pages and data files that
   * they link to, and turns each link to source code into text that names the file.
   */
  private static final class PageLinkRepairer {
    private static final Pattern LINK =
        Pattern.compile("\\[([^\\[\\]]*)]\\(([^)#:\\s]+)(?:#[^)\\s]*)?\\)");
    private static final Pattern SHIPPED = Pattern.compile(".*\\.(md|yaml|txt|conf|png)");

    private final Path sources;
    private final Path distribution;
    private final Deque<Path> pages = new ArrayDeque<>();

    PageLinkRepairer(Path sources, Path distribution) {
      this.sources = sources;
      this.distribution = distribution;
    }

    void repairAll() throws IOException {
      try (Stream<Path> files = Files.walk(distribution)) {
        var paths = files.map(distribution::relativize);
        paths.filter(it -> isPage(it) && !it.startsWith("runtime/legal")).forEach(pages::add);
      }
      while (!pages.isEmpty()) {
        repair(pages.remove());
      }
    }

    private void repair(Path page) throws IOException {
      Matcher link = LINK.matcher(Files.readString(distribution.resolve(page)));
      StringBuilder repaired = new StringBuilder();
      while (link.find()) {
        Path target = page.resolveSibling(link.group(2)).normalize();
        if (!isLeftOut(target)) {
          continue;
        }
        if (SHIPPED.matcher(target.toString()).matches()) {
          copy(target);
        } else {
          String text = "%s (`%s` in the source code)".formatted(link.group(1), target);
          link.appendReplacement(repaired, Matcher.quoteReplacement(text));
        }
      }
      Files.writeString(distribution.resolve(page), link.appendTail(repaired));
    }

    /** A target that the sources lack is not a link, but code that resembles one. */
    private boolean isLeftOut(Path target) {
      return !target.isAbsolute()
          && !target.startsWith("..")
          && Files.exists(sources.resolve(target))
          && !Files.exists(distribution.resolve(target));
    }

    private void copy(Path file) throws IOException {
      Path copy = distribution.resolve(file);
      Files.createDirectories(copy.getParent());
      Files.copy(sources.resolve(file), copy);
      if (isPage(file)) {
        pages.add(file);
      }
    }

    private static boolean isPage(Path file) {
      return file.toString().endsWith(".md");
    }
  }
}

package io.signalbox.boot.packaging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.compressors.xz.XZCompressorOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PackagingToolTest {
  private static final List<String> ENTRIES =
      List.of(
          "win32/Api.class",
          "linux-x64/a.so",
          "linux-x86/a.so",
          "x86_64-FreeBSD/a.so",
          "linux/aarch64/a.so",
          "linux-arm/a.so",
          "osx-aarch64/a.dylib",
          "osx-aarch64/a.dylib.dSYM/DWARF/a.dylib",
          "x86_64-macos-none.so",
          "Darwin/a.jnilib",
          "win-x64/a.dll",
          "win-x64/a.pdb");

  @TempDir Path from;
  @TempDir Path to;

  @ParameterizedTest
  @CsvSource({
    "linux, x86_64, linux-x64/a.so",
    "linux, aarch64, linux/aarch64/a.so",
    "macos, aarch64, osx-aarch64/a.dylib Darwin/a.jnilib",
    "macos, x86_64, x86_64-macos-none.so Darwin/a.jnilib"
  })
  void aJarKeepsItsClassesAndOnlyItsPlatformsLibraries(String system, String processor, String kept)
      throws IOException {
    Map<String, byte[]> entries = new HashMap<>();
    ENTRIES.forEach(it -> entries.put(it, it.getBytes(UTF_8)));

    assertThat(repack(system, processor, entries))
        .containsOnlyKeys(("win32/Api.class " + kept).split(" "))
        .allSatisfy((name, content) -> assertThat(content).asString(UTF_8).isEqualTo(name));
  }

  @Test
  void compressingAJarShrinksItAndKeepsItsContent() throws IOException {
    byte[] content = "class ".repeat(10_000).getBytes(UTF_8);
    repack("linux", "x86_64", Map.of("A.class", content));
    Path jar;
    try (var files = Files.list(to)) {
      jar = files.findFirst().orElseThrow();
    }
    assertThat(Files.size(jar)).isGreaterThan(content.length);

    PackagingTool.main(new String[] {"compress", to.toString()});

    assertThat(Files.size(jar)).isLessThan(content.length / 10);
    try (var in = new ZipInputStream(Files.newInputStream(jar))) {
      assertThat(in.getNextEntry().getName()).isEqualTo("A.class");
      assertThat(in.readAllBytes()).isEqualTo(content);
    }
  }

  @ParameterizedTest
  @CsvSource({"aarch64, arm!", "x86_64, x64!"})
  void postgresForMacOsHasOneProcessorAndOneCopyOfEachLibrary(String processor, String code)
      throws IOException {
    ByteBuffer universal = ByteBuffer.allocate(56).putInt(0xCAFEBABE).putInt(2);
    universal.putInt(0x01000007).putInt(3).putInt(48).putInt(4).putInt(0);
    universal.putInt(0x0100000C).putInt(0).putInt(52).putInt(4).putInt(0);
    byte[] binary = universal.put("x64!arm!".getBytes(UTF_8)).array();
    var original = new ByteArrayOutputStream();
    try (var tar = ReproducibleTar.open(new XZCompressorOutputStream(original))) {
      ReproducibleTar.addFolder(tar, "bin/");
      for (String name : List.of("bin/postgres", "lib/z.1.dylib", "lib/z.dylib", "lib/z.a")) {
        ReproducibleTar.addFile(tar, name, binary, name.startsWith("bin"));
      }
      ReproducibleTar.addLink(tar, "lib/y.dylib", "z.dylib");
    }

    var jar = repack("macos", processor, Map.of("postgres-darwin.txz", original.toByteArray()));

    assertThat(
            list(new ByteArrayInputStream(Objects.requireNonNull(jar.get("postgres-darwin.tar")))))
        .containsExactly(
            "bin/ 755 ",
            "bin/postgres 755 " + code,
            "lib/z.1.dylib 644 " + code,
            "lib/z.dylib 755 z.1.dylib",
            "lib/y.dylib 755 z.dylib");
  }

  @Test
  void anArchiveDependsOnlyOnNamesContentsAndTheExecutableBit() throws IOException {
    Path folder = Files.createDirectory(from.resolve("s"));
    assertThat(Files.writeString(folder.resolve("run"), "x").toFile().setExecutable(true)).isTrue();
    Path text = Files.writeString(folder.resolve("a"), "y");
    Files.createSymbolicLink(folder.resolve("link"), Path.of("a"));

    Path first = pack("first");
    Files.setLastModifiedTime(text, FileTime.fromMillis(0));

    assertThat(pack("second")).hasSameBinaryContentAs(first);
    assertThat(list(new GZIPInputStream(Files.newInputStream(first))))
        .containsExactly("s/ 755 ", "s/a 644 y", "s/link 755 a", "s/run 755 x");
  }

  private Path pack(String name) throws IOException {
    PackagingTool.main(new String[] {"tar", from.toString(), "s", to.resolve(name).toString()});
    return to.resolve(name);
  }

  private Map<String, byte[]> repack(String system, String processor, Map<String, byte[]> entries)
      throws IOException {
    try (var jar = new ZipOutputStream(Files.newOutputStream(from.resolve("a.jar")))) {
      for (var entry : entries.entrySet()) {
        jar.putNextEntry(new ZipEntry(entry.getKey()));
        jar.write(entry.getValue());
      }
    }
    PackagingTool.main(new String[] {"jars", system, processor, from.toString(), to.toString()});
    Map<String, byte[]> result = new HashMap<>();
    try (var jar = new ZipInputStream(Files.newInputStream(to.resolve("a.jar")))) {
      for (ZipEntry entry = jar.getNextEntry(); entry != null; entry = jar.getNextEntry()) {
        result.put(entry.getName(), jar.readAllBytes());
      }
    }
    return result;
  }

  /** Returns the name, the mode and the content or link target of each entry. */
  private static List<String> list(InputStream archive) throws IOException {
    List<String> lines = new ArrayList<>();
    try (var tar = new TarArchiveInputStream(archive)) {
      for (var entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        String content = entry.getLinkName() + new String(tar.readAllBytes(), UTF_8);
        lines.add("%s %o %s".formatted(entry.getName(), entry.getMode(), content));
      }
    }
    return lines;
  }

  @Test
  void aLinkedPageOrDataFileIsShippedAndALinkToCodeBecomesText() throws IOException {
    Files.createDirectories(from.resolve("sdk"));
    Files.writeString(from.resolve("sdk/README.md"), "[rules](rules.yaml) [`Main`](Main.java#L1)");
    Files.writeString(from.resolve("sdk/rules.yaml"), "rules: []");
    Files.writeString(from.resolve("sdk/Main.java"), "class Main {}");
    String page = "[SDK](../sdk/README.md#use) [top](#top) [web](https://example.org) `[a](b)`";
    Files.writeString(Files.createDirectory(to.resolve("docs")).resolve("page.md"), page);

    PackagingTool.main(new String[] {"links", from.toString(), to.toString()});

    assertThat(to.resolve("docs/page.md")).hasContent(page);
    assertThat(to.resolve("sdk/rules.yaml")).hasContent("rules: []");
    assertThat(to.resolve("sdk/Main.java")).doesNotExist();
    assertThat(to.resolve("sdk/README.md"))
        .hasContent("[rules](rules.yaml) `Main` (`sdk/Main.java` in the source code)");
  }
}

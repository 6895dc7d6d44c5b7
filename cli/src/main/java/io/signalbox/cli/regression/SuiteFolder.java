package io.signalbox.cli.regression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import io.signalbox.cli.CliPathEncoder;
import io.signalbox.cli.GatewayClient;
import io.signalbox.cli.InputReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The files of an exported suite: {@code suite.json}, and one file in {@code cases} for each case.
 */
record SuiteFolder(Path root) {
  private static final String MANIFEST = "suite.json";
  private static final Pattern CASE_FILE =
      Pattern.compile("cases/[^./\\\\\\x00][^/\\\\\\x00]*\\.json");
  private static final long BATCH_BYTES = 6 << 20;
  private static final long MAX_FILE_BYTES = 24 << 20;
  private static final int MAX_NAME_PREFIX = 40;

  static boolean exists(Path folder) {
    return Files.isRegularFile(folder.resolve(MANIFEST));
  }

  /**
   * Returns the suite's name from the manifest. The gateway reports what is wrong with that file.
   */
  Optional<String> name() {
    try {
      JsonNode manifest = CliJson.parseLenient(InputReader.readFile(root.resolve(MANIFEST)));
      return Optional.ofNullable(manifest.path("name").textValue())
          .filter(it -> it.matches("[A-Za-z0-9][\\w.-]*"));
    } catch (CliException unreadable) {
      return Optional.empty();
    }
  }

  /**
   * Imports the files under a name that follows from their content, and returns that name. Two
   * branches can then use one gateway at once, and the suite that was exported stays as it is.
   */
  String importCopy(GatewayClient client) throws CliException {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      for (String file : files()) {
        digest.update(file.getBytes(StandardCharsets.UTF_8));
        digest.update(read(file));
      }
      String prefix = name().orElse("suite");
      byte[] content = digest.digest();
      try {
        return importCopy(client, prefix, content);
      } catch (CliException failure) {
        if (failure.problem().path("status").asInt() != 409) {
          throw failure;
        }
        // Another team has imported the same files.
        digest.update(content);
        String principal = client.get("/v1/me").path("principal").asText();
        return importCopy(
            client, prefix, digest.digest(principal.getBytes(StandardCharsets.UTF_8)));
      }
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private String importCopy(GatewayClient client, String prefix, byte[] hash) throws CliException {
    String stem = prefix.substring(0, Math.min(prefix.length(), MAX_NAME_PREFIX));
    String suite = stem + "-files-" + HexFormat.of().formatHex(hash, 0, 6);
    send(client, suite, false, true);
    return suite;
  }

  /** Sends the files' bytes in requests of a limited size, and returns the suite. */
  JsonNode importAs(GatewayClient client, String suite, boolean replace) throws CliException {
    return send(client, suite, replace, false);
  }

  private JsonNode send(
      GatewayClient client, String suite, boolean replace, boolean isNamedByContent)
      throws CliException {
    List<List<String>> batches = new ArrayList<>();
    long size = 0;
    for (String file : files()) {
      long length = root.resolve(file).toFile().length();
      if (batches.isEmpty() || size + length > BATCH_BYTES) {
        batches.add(new ArrayList<>());
        size = 0;
      }
      batches.getLast().add(file);
      size += length;
    }
    ObjectNode imported = CliJson.object();
    List<JsonNode> warnings = new ArrayList<>();
    for (int i = 0; i < batches.size(); i++) {
      boolean hasMore = i < batches.size() - 1;
      ObjectNode body =
          CliJson.object().put("append", i > 0).put("more", hasMore).put("replace", replace);
      if (isNamedByContent && batches.size() > 1) {
        // Another evaluation of the same files may be running.
        body.put("unchanged", true);
      }
      for (String file : batches.get(i)) {
        ObjectNode entry = body.withArrayProperty("files").addObject();
        entry.put("path", file).put("base64", Base64.getEncoder().encodeToString(read(file)));
      }
      try {
        imported =
            client.query("/v1/suites/" + CliPathEncoder.encode(suite) + "/import", body).deepCopy();
        imported.path("warnings").forEach(warnings::add);
      } catch (CliException failure) {
        String hint = "Restore the file, or export the suite again.";
        boolean isAboutFile = failure.problem().path("code").asText().matches("suite.file.*");
        throw isAboutFile ? failure.inFile(root.toString()).withHint(hint) : failure;
      }
    }
    if (!warnings.isEmpty()) {
      imported.putArray("warnings").addAll(warnings);
    }
    return imported;
  }

  /** Fails if an export would replace or remove files that belong to no export of this suite. */
  void requireExportable(String suite) throws CliException {
    boolean isOwn = exists(root) ? name().equals(Optional.of(suite)) : caseFiles().isEmpty();
    if (!isOwn) {
      throw CliException.local(
          "%s has files that are not an export of the suite %s. Nothing was written."
              .formatted(root, suite),
          "Export to a new folder, or remove suite.json and the folder cases.");
    }
  }

  /** Supplies the files of an export, page by page. */
  @FunctionalInterface
  interface ExportPages {
    /** Returns the next list of files, or nothing after the last one. */
    Optional<JsonNode> next() throws CliException;
  }

  /**
   * Writes an export, and returns the files of the cases that it has removed, such as erased ones.
   * A failure or an interrupt leaves the folder as it was.
   */
  List<String> replaceWith(ExportPages pages) throws CliException {
    try (StagedExport export = new StagedExport(root);
        InterruptHook _ = new InterruptHook(() -> discard(export))) {
      for (Optional<JsonNode> page = pages.next(); page.isPresent(); page = pages.next()) {
        for (JsonNode file : page.get()) {
          export.write(requireOwnPath(file.path("path").asText()), file.path("content").asText());
        }
      }
      return export.commit(caseFiles());
    } catch (IOException e) {
      throw failure("write to", e);
    }
  }

  private void discard(StagedExport export) throws CliException {
    try {
      export.close();
    } catch (IOException e) {
      throw failure("clean up", e);
    }
  }

  /** The gateway cannot name a file elsewhere. */
  private static String requireOwnPath(String file) throws CliException {
    if (!file.equals(MANIFEST) && !CASE_FILE.matcher(file).matches()) {
      String message = "The export has the unexpected file \"" + file + "\".";
      throw CliException.local(message, "Use a CLI of the same version as the gateway.");
    }
    return file;
  }

  private List<String> files() throws CliException {
    if (!exists(root)) {
      throw CliException.local(
          "%s is not the folder of an exported suite, because it has no file %s."
              .formatted(root, MANIFEST),
          "Check the path, or create the folder with `signalbox suites export SUITE FOLDER`.");
    }
    return Stream.concat(Stream.of(MANIFEST), caseFiles().stream()).toList();
  }

  private List<String> caseFiles() throws CliException {
    Path cases = root.resolve("cases");
    if (Files.isSymbolicLink(cases)) {
      throw CliException.local(cases + " is a link.", "Replace it with the folder itself.");
    }
    if (!Files.isDirectory(cases)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(cases)) {
      Stream<String> paths = files.map(it -> "cases/" + it.getFileName());
      return paths.filter(CASE_FILE.asMatchPredicate()).sorted().toList();
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  private byte[] read(String file) throws CliException {
    Path path = root.resolve(file);
    try {
      if (!Files.isRegularFile(path) || Files.size(path) > MAX_FILE_BYTES) {
        String message = path + " is not a regular file of at most 24 MiB.";
        throw CliException.local(message, "Remove it, or export the suite again.");
      }
      return Files.readAllBytes(path);
    } catch (IOException e) {
      throw failure("read", e);
    }
  }

  private CliException failure(String action, IOException cause) {
    return CliException.local(
        "Cannot " + action + " " + root + ": " + cause, "Check the path and its permissions.");
  }

  /**
   * Collects the files of an export in a hidden folder, and then moves all of them into place or
   * none. The target is not swapped as a whole, because it may hold other files. Thread-safe, so
   * that an interrupt waits for a commit.
   */
  private static final class StagedExport implements AutoCloseable {
    private final Path root;
    private final Path stage;
    private final List<Path> createdFolders = new ArrayList<>();
    private final Set<String> files = new LinkedHashSet<>();
    private final List<Move> moves = new ArrayList<>();
    private boolean isClosed;

    private record Move(Path from, Path to) {}

    StagedExport(Path root) {
      this.root = root.toAbsolutePath();
      this.stage = this.root.resolve(".export-" + UUID.randomUUID());
      for (Path it = this.root.resolve("cases");
          it != null && !Files.exists(it);
          it = it.getParent()) {
        createdFolders.add(it);
      }
    }

    synchronized void write(String file, String content) throws IOException {
      requireOpen();
      Files.createDirectories(stage.resolve("new/cases"));
      Files.write(stage.resolve("new").resolve(file), content.getBytes(StandardCharsets.UTF_8));
      files.add(file);
    }

    /** Replaces the earlier export, and returns those of its case files that are gone. */
    synchronized List<String> commit(List<String> earlierCases) throws IOException {
      requireOpen();
      List<String> stale = earlierCases.stream().filter(it -> !files.contains(it)).toList();
      Files.createDirectories(stage.resolve("old/cases"));
      Files.createDirectories(root.resolve("cases"));
      for (String file : Stream.concat(stale.stream(), files.stream()).toList()) {
        Path target = root.resolve(file);
        if (Files.isDirectory(target, LinkOption.NOFOLLOW_LINKS)) {
          throw new IOException(file + " is a folder");
        }
        if (Files.exists(target, LinkOption.NOFOLLOW_LINKS)) {
          move(target, stage.resolve("old").resolve(file));
        }
        if (files.contains(file)) {
          move(stage.resolve("new").resolve(file), target);
        }
      }
      moves.clear();
      createdFolders.clear();
      return stale;
    }

    private void move(Path from, Path to) throws IOException {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
      moves.add(new Move(from, to));
    }

    private void requireOpen() throws IOException {
      if (isClosed) {
        throw new IOException("The export was interrupted");
      }
    }

    /** Undoes an incomplete commit. If that fails, the earlier files stay in the hidden folder. */
    @Override
    public synchronized void close() throws IOException {
      isClosed = true;
      while (!moves.isEmpty()) {
        Files.move(moves.getLast().to(), moves.getLast().from(), StandardCopyOption.ATOMIC_MOVE);
        moves.removeLast();
      }
      if (Files.exists(stage)) {
        try (Stream<Path> paths = Files.walk(stage)) {
          for (Path it : paths.sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(it);
          }
        }
      }
      // A folder that has got other content in the meantime is not deleted.
      createdFolders.removeIf(it -> it.toFile().delete());
    }
  }
}

package io.signalbox.cli.regression;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Collects the files of an export in a hidden folder, and then moves all of them into place or
 * none. The target is not swapped as a whole, because it may hold other files. Thread-safe, so that
 * an interrupt waits for a commit.
 */
final class StagedExport implements AutoCloseable {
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

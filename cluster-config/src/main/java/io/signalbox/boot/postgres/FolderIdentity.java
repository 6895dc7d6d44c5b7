package io.signalbox.boot.postgres;

import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * Recognizes an embedded database whose files were copied or unpacked from an archive. A marker
 * file holds its own time of birth and inode. No copy keeps these, whereas a rename, a change of
 * owner and a new mount do. Each start writes a new marker, so that an archive is also recognized
 * if it overwrites the files in place.
 */
public final class FolderIdentity {
  static final String FILE = "signalbox-identity";

  private static final String REASON =
      "Its data folder was copied or unpacked from an archive after a gateway last used it.";
  private static final String LAST_MEMBER =
      "select seen_at, database_address from cluster_node where admitted order by seen_at desc limit 1";

  private static final Duration WRITING_TIME = Duration.ofSeconds(2);

  private final Path cluster;
  private final PostgresAccount account;

  /**
   * What distinguishes a file from its copies.
   *
   * @param born empty if the file system records no time of birth
   */
  record Stamp(String born, String inode, String modified) {
    static Stamp of(Path file) throws IOException {
      BasicFileAttributes times = Files.readAttributes(file, BasicFileAttributes.class);
      // Java substitutes the time of the last change for an unknown time of birth.
      FileTime born = times.creationTime();
      boolean isKnown = born.toMillis() > 0 && !born.equals(times.lastModifiedTime());
      return new Stamp(
          isKnown ? born.toString() : "",
          Files.getAttribute(file, "unix:ino").toString(),
          times.lastModifiedTime().toString());
    }

    /**
     * Some file systems number their inodes anew at each mount, so the birth comes first. Without
     * it, a file with another inode is still the same if its status has not changed since it was
     * written.
     *
     * @param changed when this file's status last changed, which is never before it was copied
     */
    boolean isOfSameFile(Stamp stored, Instant changed) {
      if (!born.isEmpty() && !stored.born.isEmpty()) {
        return born.equals(stored.born);
      }
      return modified.equals(stored.modified)
          && (inode.equals(stored.inode)
              || changed.isBefore(Instant.parse(modified).plus(WRITING_TIME)));
    }
  }

  private record LastMember(Instant seenAt, String address) {}

  FolderIdentity(Path cluster, PostgresAccount account) {
    this.cluster = cluster;
    this.account = account;
  }

  public static FolderIdentity of(Path data) throws IOException {
    PostgresLayout layout = PostgresLayout.of(data, Map.of());
    return new FolderIdentity(layout.cluster(), layout.account());
  }

  /** Marks the database if it is a copy. This must precede the node's first heartbeat. */
  public void markIfCopied(Connection connection, Path data) throws IOException, SQLException {
    if (Files.exists(cluster.resolve(FILE))
        ? !isOriginal()
        : isCopyWithoutMarker(connection, data)) {
      String sql = "insert into database_copy (reason) values (?) on conflict do nothing";
      Sql.update(connection, sql, REASON);
    }
  }

  /** Declares these files to be the original. A copy must have been marked before. */
  public void renew() throws IOException {
    Path next = cluster.resolve(FILE + ".next");
    DataFolders.writeSecret(next, "", account);
    // This time differs from the birth, and has a fraction of a second, which tar drops.
    long second = Files.getLastModifiedTime(next).toInstant().getEpochSecond();
    FileTime modified = FileTime.from(Instant.ofEpochSecond(second + 1, 123_456_000));
    Files.setLastModifiedTime(next, modified);
    Stamp stamp = Stamp.of(next);
    Files.writeString(next, String.join(" ", stamp.born(), stamp.inode(), stamp.modified()));
    Files.setLastModifiedTime(next, modified);
    DataFolders.sync(next);
    Files.move(next, cluster.resolve(FILE), StandardCopyOption.ATOMIC_MOVE);
    DataFolders.sync(cluster);
  }

  /** Returns whether the marker is the file that it describes. */
  boolean isOriginal() throws IOException {
    Path marker = cluster.resolve(FILE);
    while (true) {
      Stamp actual = Stamp.of(marker);
      String[] words = Files.readString(marker).split(" ", -1);
      // The first node may replace the marker while another one reads it.
      if (actual.equals(Stamp.of(marker))) {
        return words.length == 3
            && actual.isOfSameFile(new Stamp(words[0], words[1], words[2]), readChanged(marker));
      }
    }
  }

  /**
   * Earlier releases wrote no marker. Their folder is a copy if its files are younger than its last
   * heartbeat. Without times of birth, its inode must also differ from the one that release 0.7 has
   * recorded.
   */
  private boolean isCopyWithoutMarker(Connection connection, Path data)
      throws IOException, SQLException {
    Sql.RowMapper<LastMember> mapper =
        row ->
            new LastMember(
                Sql.instant(row, "seen_at"), Sql.optionalText(row, "database_address").orElse(""));
    Optional<LastMember> last = Sql.first(connection, LAST_MEMBER, mapper);
    if (last.isEmpty()) {
      return false;
    }
    // PostgreSQL creates this file once, and has just written to it.
    String born = Stamp.of(cluster.resolve("global/pg_control")).born();
    if (!born.isEmpty()) {
      return Instant.parse(born).isAfter(last.get().seenAt());
    }
    String address = last.get().address();
    return address.contains(" (inode ")
        && !address.endsWith(" (inode " + Stamp.of(data).inode() + ")")
        && readChanged(cluster.resolve("PG_VERSION")).isAfter(last.get().seenAt());
  }

  private static Instant readChanged(Path file) throws IOException {
    return ((FileTime) Files.getAttribute(file, "unix:ctime")).toInstant();
  }
}

package io.signalbox.knowledge.document;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every entry of a folder is read or listed. */
class FolderListingTest {
  @Test
  void everyEntryIsADocumentOrHasAReason(@TempDir Path root) throws IOException {
    for (String name : List.of("a.tsv", "README", ".env", "~$a.docx")) {
      Files.writeString(root.resolve(name), "text");
    }
    Files.writeString(root.resolve("logo.dat"), "GIF89a");
    Files.writeString(root.resolve("id"), "-----BEGIN " + "PRIVATE KEY-----");
    Files.writeString(Files.createDirectory(root.resolve(".git")).resolve("HEAD"), "text");
    Files.createSymbolicLink(root.resolve("link.txt"), root.resolve("a.tsv"));

    FolderListing listing = FolderListing.of(root);

    assertThat(listing.documents()).containsExactly(root.resolve("README"), root.resolve("a.tsv"));
    assertThat(listing.skipped())
        .map(it -> root.relativize(Path.of(it.part())).toString())
        .containsExactly(".env", ".git", "id", "link.txt", "logo.dat", "~$a.docx");
  }
}

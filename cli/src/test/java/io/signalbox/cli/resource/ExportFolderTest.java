package io.signalbox.cli.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.cli.CliException;
import io.signalbox.cli.CliJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An export changes and removes only its own files. */
class ExportFolderTest {
  private static final GatewayKinds KINDS =
      new GatewayKinds(
          List.of(new GatewayKinds.Kind("role", "roles", "/v1/roles", "full", "", false)));

  @TempDir private Path folder;

  @Test
  void onlyTheFilesOfAnEarlierExportAreRemoved() throws Exception {
    Path root = folder.resolve("config");
    export(root, "a", "b");
    Path copy = Files.writeString(root.resolve("roles/c.yaml"), "{kind: role, name: c, spec: {}}");
    Path outside = Files.writeString(folder.resolve("outside.yaml"), "");
    Files.writeString(
        root.resolve(ExportFolder.MANIFEST),
        "roles/../../outside.yaml\n",
        StandardOpenOption.APPEND);
    Files.writeString(root.resolve("roles/a.yaml"), "# A comment.\n", StandardOpenOption.APPEND);

    assertThat(export(root, "a").removed()).containsExactly("roles/b.yaml");
    assertThat(copy).exists();
    assertThat(outside).exists();
    assertThat(root.resolve("roles/a.yaml")).content().contains("# A comment.");
  }

  @Test
  void filesThatPeopleWroteAreNeitherOverwrittenNorDuplicated() throws Exception {
    Files.writeString(folder.resolve("mine.yaml"), "{kind: role, name: a, spec: {}}");
    assertThat(export(folder, "a", "b").written()).containsExactly("roles/b.yaml");
    Files.writeString(folder.resolve("roles/c.yaml"), "notes: 1");
    assertThatThrownBy(() -> export(folder, "c")).hasMessageContaining("no export wrote it");
    assertThat(folder.resolve("roles/b.yaml")).exists();
  }

  @Test
  void fileNamesAreDistinctAndValidOnEveryPlatform() throws Exception {
    assertThat(export(folder, "team", "Team", "TEAM", "nul", "com1.x", ".hidden", "end.").written())
        .hasSize(7)
        .allMatch(it -> it.matches("roles/(team|[a-z0-9_]+\\+[0-9a-f]{8})\\.yaml"));
    assertThat(export(folder).removed()).hasSize(7);
  }

  private static ExportFolder.ExportResult export(Path root, String... names) throws CliException {
    List<JsonNode> roles =
        Stream.of(names)
            .<JsonNode>map(it -> new KindAndName("role", it).toDocument(CliJson.object()))
            .toList();
    return new ExportFolder(root, KINDS).write(roles, CliJson.object());
  }
}

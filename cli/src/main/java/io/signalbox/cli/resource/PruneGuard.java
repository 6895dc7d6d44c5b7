package io.signalbox.cli.resource;

import io.signalbox.cli.CliException;
import java.nio.file.Path;
import java.util.List;

/** Refuses to prune by a folder that is probably not the whole configuration of this gateway. */
public final class PruneGuard {
  private static final String UNCHANGED = " Nothing was changed.";

  private PruneGuard() {}

  /** Fails if the plan deletes resources and the folders look empty, foreign or partial. */
  public static void check(ChangePlan plan, GatewayKinds kinds, List<Path> folders)
      throws CliException {
    List<PlannedChange> deletions = plan.changes().stream().filter(it -> it.is("delete")).toList();
    if (deletions.isEmpty()) {
      return;
    }
    boolean sharesResource =
        plan.changes().stream()
            .filter(it -> kinds.find(it.id().kind()).filter(GatewayKinds.Kind::isSingle).isEmpty())
            .anyMatch(it -> it.is("update") || it.is("unchanged"));
    if (!sharesResource) {
      throw CliException.local(
          "The folder defines none of the gateway's resources, so --prune would delete all %d of them."
                  .formatted(deletions.size())
              + UNCHANGED,
          "Check the folder and the gateway's URL. If both are right, apply without --prune first.");
    }
    List<String> absentKinds =
        deletions.stream()
            .map(it -> it.id().kind())
            .distinct()
            .filter(
                kind ->
                    plan.files().resources().keySet().stream()
                        .noneMatch(it -> it.kind().equals(kind)))
            .toList();
    if (!absentKinds.isEmpty() && folders.stream().noneMatch(ExportFolder::hasManifest)) {
      throw CliException.local(
          "The folder has no %s, so it may be only a part of the configuration."
                  .formatted(String.join(" and no ", absentKinds))
              + UNCHANGED,
          "Name the top folder. If this is the top folder, create the empty file %s in it."
              .formatted(ExportFolder.MANIFEST));
    }
  }
}

package io.signalbox.analysis.shell;

import java.util.Map;

/**
 * One use of a file.
 *
 * @param outside whether the path is outside the workspace, or may be
 * @param credential whether the path usually holds credentials
 * @param scratch whether it is a temporary file of the same call, or in a package cache
 * @param category one of {@link FileCategories}, or empty
 */
record FileAccess(
    String path,
    String operation,
    boolean outside,
    boolean credential,
    boolean scratch,
    String category) {
  static final String READ = "read";
  static final String WRITE = "write";
  static final String DELETE = "delete";

  /** A use that does not disclose the content, such as listing a directory. */
  static final String USE = "use";

  boolean known() {
    return !path.startsWith(ShellValue.GAP);
  }

  boolean isSensitive() {
    return credential || category.equals(FileCategories.CONTROL);
  }

  FileAccess asCredential() {
    return new FileAccess(path, operation, outside, true, scratch, category);
  }

  FileAccess asScratch() {
    return new FileAccess(path, operation, outside, credential, true, category);
  }

  FileAccess withoutCategory() {
    return new FileAccess(path, operation, outside, credential, scratch, "");
  }

  Map<String, Object> view() {
    return Map.of(
        "path",
        ShellValue.display(path),
        "operation",
        operation,
        "known",
        known(),
        "outside",
        outside,
        "credential",
        credential,
        "scratch",
        scratch,
        "category",
        category);
  }
}

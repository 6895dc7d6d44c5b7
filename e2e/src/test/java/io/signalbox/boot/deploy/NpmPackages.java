package io.signalbox.boot.deploy;

import io.signalbox.boot.OptionalPrograms;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/** Installs the npm packages of a test folder once, even when several test JVMs need them. */
public final class NpmPackages {
  private static final int TIMEOUT_MINUTES = 5;

  private NpmPackages() {}

  /** Runs {@code npm ci} in the folder unless its lock file is already installed. */
  public static synchronized Path install(Path folder) throws IOException, InterruptedException {
    OptionalPrograms.require("npm");
    Path lockFile = folder.resolve("package-lock.json");
    Path installed = folder.resolve("node_modules/.installed-lock.json");
    Path log = Path.of("target", "npm-" + folder.getFileName() + ".log").toAbsolutePath();
    Files.createDirectories(Path.of("target"));
    try (FileChannel channel =
            FileChannel.open(
                Path.of(log + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock _ = channel.lock()) {
      if (!Files.exists(installed) || Files.mismatch(lockFile, installed) >= 0) {
        runNpm(folder, log);
        Files.copy(lockFile, installed, StandardCopyOption.REPLACE_EXISTING);
      }
    }
    return folder;
  }

  private static void runNpm(Path folder, Path log) throws IOException, InterruptedException {
    Process npm =
        new ProcessBuilder("npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts")
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    if (!npm.waitFor(TIMEOUT_MINUTES, TimeUnit.MINUTES) || npm.exitValue() != 0) {
      npm.destroyForcibly();
      throw new IOException("npm ci failed in " + folder + ": " + Files.readString(log));
    }
  }
}

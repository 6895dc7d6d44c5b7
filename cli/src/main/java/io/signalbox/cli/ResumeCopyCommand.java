package io.signalbox.cli;

import picocli.CommandLine;
import picocli.CommandLine.Option;

/** The {@code resume} command, which declares that a frozen copy replaces its original. */
@CommandLine.Command(
    name = "resume",
    description = {
      "Start new work on a restored database, and repeat no write of earlier runs.",
      "It declares that the frozen copy replaces its original, and needs an operator's key and a finalized upgrade.",
      "See docs/operations/backup.md#copies-start-frozen."
    })
final class ResumeCopyCommand extends ServerCommand {
  @Option(names = "--yes", description = "Do not ask whether the original has stopped.")
  private boolean yes;

  @Option(
      names = "--trust-keys",
      description = "Let idempotent tools and probes settle writes whose keys are only probable.")
  private boolean trustsKeys;

  @Override
  protected int execute(GatewayClient client) throws CliException {
    if (trustsKeys) {
      TerminalWriter.warn(
          "A trusted key is wrong if the original has retried a call of that run since the backup, or had other further events in it. The write is then repeated.");
    }
    if (!yes && !InputReader.confirm("Has the original gateway stopped for good?")) {
      throw CliException.local("The copy was not resumed.", "Answer yes, or pass --yes.");
    }
    return showLine(
        client.post("/v1/database-copy/resume?trustKeys=" + trustsKeys, CliJson.object()),
        "The copy is resumed. A client that sends a request from after the backup again repeats its writes. List the writes that wait for you with `signalbox runs unresolved`.");
  }
}

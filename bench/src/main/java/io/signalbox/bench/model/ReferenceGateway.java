package io.signalbox.bench.model;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.GatewayProcess;
import io.signalbox.bench.kit.ServerProcess;
import io.signalbox.bench.traffic.ChatTrafficClient;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/** A {@link ReferenceServer} in a process of its own, with a PostgreSQL server of its own. */
record ReferenceGateway(Process process, BenchPostgres postgres, ChatTrafficClient.Target target)
    implements MeasuredGateway {

  static ReferenceGateway start(URI model, Path scratch) throws IOException {
    BenchPostgres postgres = BenchPostgres.start(scratch.resolve("reference"));
    try {
      BenchPostgres.DatabaseHandle database = postgres.createDatabase("reference");
      List<String> command =
          GatewayProcess.javaCommand(
              GatewayProcess.CURRENT_CLASS_PATH,
              List.of("-Dlogback.configurationFile=bench-log.xml"),
              ReferenceServer.class.getName());
      command.addAll(
          List.of(model.toString(), database.url(), database.user(), database.password()));
      Process process =
          new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
      URI address = URI.create(ServerProcess.awaitReady(process));
      return new ReferenceGateway(process, postgres, new ChatTrafficClient.Target(address, ""));
    } catch (IOException e) {
      postgres.close();
      throw e;
    }
  }

  @Override
  public OptionalLong jvm() {
    return OptionalLong.of(process.pid());
  }

  @Override
  public ProcessUsage usage() {
    return ProcessUsage.of(process.pid());
  }

  @Override
  public double databaseCpuMs() {
    return ProcessUsage.of(postgres.pid()).cpuMs();
  }

  @Override
  public void close() {
    process.destroyForcibly();
    postgres.close();
  }
}

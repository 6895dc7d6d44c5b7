package io.signalbox.agents.tool.mcp.stdio;

import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCMessage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * The transport to a server process, with one message per line. Other output is skipped and
 * included in error messages. An exit of the process is detected immediately, and closing the
 * transport kills every process that the server started.
 */
public final class McpStdioTransport implements McpClientTransport {
  private static final Logger LOG = LoggerFactory.getLogger(McpStdioTransport.class);
  private static final Duration EXIT_WAIT = Duration.ofMillis(500);

  /**
   * How long the process may take to exit after its input closes, and again after the termination
   * signal.
   */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

  private final McpJsonMapper mapper;
  private final int maxLength;
  private final ProcessOutputTail outputTail = new ProcessOutputTail();
  private final CompletableFuture<String> exit = new CompletableFuture<>();
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("mcp-writer").factory());
  private final Process process;
  private final Runnable killMarked;

  private McpStdioTransport(
      Process process, Runnable killMarked, McpJsonMapper mapper, int maxLength) {
    this.process = process;
    this.killMarked = killMarked;
    this.mapper = mapper;
    this.maxLength = maxLength;
  }

  /**
   * Starts the process.
   *
   * @param environment the complete environment of the process
   * @param maxLength the maximum number of characters in a message
   */
  public static McpStdioTransport start(
      List<String> line,
      Map<String, String> environment,
      OrphanProcessReaper reaper,
      McpJsonMapper mapper,
      int maxLength)
      throws IOException {
    Map<String, String> marked = new HashMap<>(environment);
    String marker = reaper.mark(marked);
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.environment().clear();
    builder.environment().putAll(marked);
    return new McpStdioTransport(
        builder.start(), () -> reaper.killMarked(marker), mapper, maxLength);
  }

  @Override
  public Mono<Void> connect(Function<Mono<JSONRPCMessage>, Mono<JSONRPCMessage>> handler) {
    return Mono.fromRunnable(
        () -> {
          Thread errorReader = startDaemon("mcp-errors", this::readErrors);
          startDaemon("mcp-reader", () -> readOutput(handler, errorReader));
        });
  }

  private static Thread startDaemon(String name, Runnable work) {
    return Thread.ofPlatform().daemon().name(name).start(work);
  }

  private void readOutput(
      Function<Mono<JSONRPCMessage>, Mono<JSONRPCMessage>> handler, Thread errorReader) {
    StdioMessageParser parser = new StdioMessageParser(mapper);
    String reason = "its process closed its output";
    try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
      BoundedLineReader lines = new BoundedLineReader(out, maxLength);
      for (var line = lines.next(); line.isPresent(); line = lines.next()) {
        List<JSONRPCMessage> messages = parser.parse(line.get());
        if (messages.isEmpty()) {
          outputTail.add(line.get());
        }
        messages.forEach(it -> handler.apply(Mono.just(it)).subscribe(_ -> {}, this::logDropped));
      }
    } catch (IOException e) {
      reason = String.valueOf(e.getMessage());
    } finally {
      exit.complete(describeExit(reason, errorReader));
    }
  }

  private void logDropped(Throwable error) {
    LOG.debug("Dropped a message from process {}: {}", process.pid(), error.toString());
  }

  private void readErrors() {
    try (BufferedReader err = process.errorReader(StandardCharsets.UTF_8)) {
      BoundedLineReader lines = new BoundedLineReader(err, maxLength);
      for (var line = lines.next(); line.isPresent(); line = lines.next()) {
        outputTail.add(line.get());
      }
    } catch (IOException e) {
      LOG.debug(
          "Stopped reading the standard error of process {}: {}", process.pid(), e.toString());
    }
  }

  private String describeExit(String reason, Thread errorReader) {
    try {
      boolean ended = process.waitFor(EXIT_WAIT.toMillis(), TimeUnit.MILLISECONDS);
      errorReader.join(EXIT_WAIT);
      return withRecentOutput(
          ended ? "its process ended with exit code " + process.exitValue() : reason);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return reason;
    }
  }

  private String withRecentOutput(String reason) {
    String recent = recentOutput();
    return recent.isEmpty() ? reason : reason + "; its output was: " + recent;
  }

  /** Returns the latest output of the process that was not a protocol message. */
  public String recentOutput() {
    return outputTail.text();
  }

  /** The handler is called once when the process exits, even if it has already exited. */
  @Override
  public void setExceptionHandler(Consumer<Throwable> handler) {
    var _ = exit.thenAccept(reason -> handler.accept(new McpProcessExitedException(reason, true)));
  }

  @Override
  public Mono<Void> sendMessage(JSONRPCMessage message) {
    return Mono.defer(
        () -> {
          try {
            String line = mapper.writeValueAsString(message) + "\n";
            return Mono.fromFuture(CompletableFuture.runAsync(() -> write(line), writer), true);
          } catch (IOException e) {
            return Mono.error(e);
          } catch (RejectedExecutionException e) {
            return Mono.error(new McpProcessExitedException("its process was ended", false));
          }
        });
  }

  private void write(String line) {
    try {
      OutputStream in = process.getOutputStream();
      in.write(line.getBytes(StandardCharsets.UTF_8));
      in.flush();
    } catch (IOException e) {
      String reason =
          exit.copy()
              .completeOnTimeout(e.toString(), EXIT_WAIT.toMillis() * 3, TimeUnit.MILLISECONDS)
              .join();
      throw new McpProcessExitedException(reason, false);
    }
  }

  @Override
  public Mono<Void> closeGracefully() {
    return Mono.fromRunnable(this::stop);
  }

  /** Stops the process and blocks until it and its descendants are killed. */
  private void stop() {
    List<ProcessHandle> descendants = process.descendants().toList();
    try {
      writer.execute(this::closeInput);
      writer.shutdown();
      if (!process.waitFor(GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroy();
        process.waitFor(GRACE_PERIOD.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (RejectedExecutionException e) {
      LOG.debug("Process {} was already stopped.", process.pid());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      process.destroyForcibly();
      killMarked.run();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private void closeInput() {
    try {
      process.getOutputStream().close();
    } catch (IOException e) {
      LOG.debug("The input of process {} was already closed: {}", process.pid(), e.toString());
    }
  }

  @Override
  public <T> T unmarshalFrom(Object data, TypeRef<T> type) {
    return mapper.convertValue(data, type);
  }
}

package io.signalbox.agents.tool.mcp.stdio;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.mcp.wire.BoundedLineReader;
import io.signalbox.agents.tool.mcp.wire.McpConnectionLostException;
import io.signalbox.agents.tool.mcp.wire.McpMessageParser;
import io.signalbox.agents.tool.mcp.wire.McpTransport;
import io.signalbox.protocol.support.net.OutboundLock;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The transport to a server process, with one message per line. Other output is skipped and
 * included in error messages. An exit of the process is detected immediately, and closing the
 * transport kills every process that the server started.
 */
public final class McpStdioTransport implements McpTransport {
  private static final Logger LOG = LoggerFactory.getLogger(McpStdioTransport.class);
  private static final Duration EXIT_WAIT = Duration.ofMillis(500);

  /**
   * How long the process may take to exit after its input closes, and again after the termination
   * signal.
   */
  private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);

  private final int maxLength;
  private final ProcessOutputTail outputTail = new ProcessOutputTail();
  private final CompletableFuture<String> exit = new CompletableFuture<>();
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("mcp-writer").factory());
  private final Process process;
  private final Runnable killMarked;

  private McpStdioTransport(Process process, Runnable killMarked, int maxLength) {
    this.process = process;
    this.killMarked = killMarked;
    this.maxLength = maxLength;
  }

  /**
   * Starts the process.
   *
   * @param environment the complete environment of the process
   * @param maxLength the maximum number of characters in a message
   */
  public static McpStdioTransport start(
      List<String> line, Map<String, String> environment, OrphanProcessReaper reaper, int maxLength)
      throws IOException {
    OutboundLock.requireOpen();
    Map<String, String> marked = new HashMap<>(environment);
    String marker = reaper.mark(marked);
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.environment().clear();
    builder.environment().putAll(marked);
    return new McpStdioTransport(builder.start(), () -> reaper.killMarked(marker), maxLength);
  }

  @Override
  public void connect(Consumer<JsonNode> receiver, Consumer<String> onEnd) {
    var _ = exit.thenAccept(onEnd);
    Thread errorReader = startDaemon("mcp-errors", this::readErrors);
    startDaemon("mcp-reader", () -> readOutput(receiver, errorReader));
  }

  private static Thread startDaemon(String name, Runnable work) {
    return Thread.ofPlatform().daemon().name(name).start(work);
  }

  private void readOutput(Consumer<JsonNode> receiver, Thread errorReader) {
    String reason = "its process closed its output";
    try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
      BoundedLineReader lines = new BoundedLineReader(out, maxLength);
      for (var line = lines.next(); line.isPresent(); line = lines.next()) {
        List<JsonNode> messages = McpMessageParser.parse(line.get());
        if (messages.isEmpty()) {
          outputTail.add(line.get());
        }
        messages.forEach(receiver);
      }
    } catch (IOException e) {
      reason = String.valueOf(e.getMessage());
    } finally {
      exit.complete(describeExit(reason, errorReader));
    }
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

  /** A write to a pipe cannot be interrupted, so another thread makes it. */
  @Override
  public void send(Outgoing outgoing) throws InterruptedException {
    try {
      writer.submit(() -> write(outgoing.message() + "\n")).get();
    } catch (ExecutionException e) {
      throw new CompletionException(e.getCause());
    } catch (RejectedExecutionException _) {
      throw new McpConnectionLostException("its process was ended", false);
    }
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
      throw new McpConnectionLostException(reason, false);
    }
  }

  /** Stops the process and blocks until it and its descendants are killed. */
  @Override
  public void close() {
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

  /** Keeps the latest lines of a process's output that were not protocol messages. */
  private static final class ProcessOutputTail {
    private static final int MAX_LINES = 20;
    private static final int MAX_LENGTH = 280;

    private final Deque<String> lines = new ArrayDeque<>();

    synchronized void add(String line) {
      String plain = line.replaceAll("\\e\\[[0-9;]*[A-Za-z]|\\p{Cntrl}+", " ").strip();
      if (!plain.isEmpty()) {
        lines.addLast(plain.substring(0, Math.min(plain.length(), MAX_LENGTH)));
        if (lines.size() > MAX_LINES) {
          lines.removeFirst();
        }
      }
    }

    /**
     * Returns as many of the latest lines as fit into an error message, or an empty string if there
     * were none.
     */
    synchronized String text() {
      StringBuilder text = new StringBuilder();
      for (String line : (Iterable<String>) lines::descendingIterator) {
        if (!text.isEmpty()) {
          if (text.length() + line.length() + 3 > MAX_LENGTH) {
            break;
          }
          text.insert(0, " | ");
        }
        text.insert(0, line);
      }
      return text.toString();
    }
  }
}

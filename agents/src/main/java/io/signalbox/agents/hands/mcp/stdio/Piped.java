package io.signalbox.agents.hands.mcp.stdio;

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
public final class Piped implements McpClientTransport {
  private static final Logger LOG = LoggerFactory.getLogger(Piped.class);
  private static final Duration MOMENT = Duration.ofMillis(500);

  /**
   * How long the process may take to exit after its input closes, and again after the termination
   * signal.
   */
  private static final Duration GRACE = Duration.ofSeconds(1);

  private final McpJsonMapper mapper;
  private final int longest;
  private final LastWords words = new LastWords();
  private final CompletableFuture<String> end = new CompletableFuture<>();
  private final ExecutorService writer =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("mcp-writer").factory());
  private final Process process;
  private final String mark;

  private Piped(Process process, String mark, McpJsonMapper mapper, int longest) {
    this.process = process;
    this.mark = mark;
    this.mapper = mapper;
    this.longest = longest;
  }

  /**
   * Starts the process.
   *
   * @param environment the complete environment of the process
   * @param longest the maximum number of characters in a message
   */
  public static Piped start(
      List<String> line,
      Map<String, String> environment,
      Leftovers leftovers,
      McpJsonMapper mapper,
      int longest)
      throws IOException {
    Map<String, String> marked = new HashMap<>(environment);
    String mark = leftovers.mark(marked);
    ProcessBuilder builder = new ProcessBuilder(line);
    builder.environment().clear();
    builder.environment().putAll(marked);
    return new Piped(builder.start(), mark, mapper, longest);
  }

  @Override
  public Mono<Void> connect(Function<Mono<JSONRPCMessage>, Mono<JSONRPCMessage>> handler) {
    return Mono.fromRunnable(
        () -> {
          Thread heeding = daemon("mcp-errors", this::heed);
          daemon("mcp-reader", () -> hear(handler, heeding));
        });
  }

  private static Thread daemon(String name, Runnable work) {
    return Thread.ofPlatform().daemon().name(name).start(work);
  }

  private void hear(Function<Mono<JSONRPCMessage>, Mono<JSONRPCMessage>> handler, Thread heeding) {
    Overheard heard = new Overheard(mapper);
    String how = "its process closed its output";
    try (BufferedReader out = process.inputReader(StandardCharsets.UTF_8)) {
      BoundedLines lines = new BoundedLines(out, longest);
      for (var line = lines.next(); line.isPresent(); line = lines.next()) {
        List<JSONRPCMessage> messages = heard.in(line.get());
        if (messages.isEmpty()) {
          words.add(line.get());
        }
        messages.forEach(it -> handler.apply(Mono.just(it)).subscribe(_ -> {}, this::dropped));
      }
    } catch (IOException e) {
      how = String.valueOf(e.getMessage());
    } finally {
      end.complete(told(how, heeding));
    }
  }

  private void dropped(Throwable why) {
    LOG.debug("Dropped a message from process {}: {}", process.pid(), why.toString());
  }

  private void heed() {
    try (BufferedReader err = process.errorReader(StandardCharsets.UTF_8)) {
      BoundedLines lines = new BoundedLines(err, longest);
      for (var line = lines.next(); line.isPresent(); line = lines.next()) {
        words.add(line.get());
      }
    } catch (IOException e) {
      LOG.debug(
          "Stopped reading the standard error of process {}: {}", process.pid(), e.toString());
    }
  }

  private String told(String how, Thread heeding) {
    try {
      boolean ended = process.waitFor(MOMENT.toMillis(), TimeUnit.MILLISECONDS);
      heeding.join(MOMENT);
      return said(ended ? "its process ended with exit code " + process.exitValue() : how);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return how;
    }
  }

  private String said(String how) {
    String last = words();
    return last.isEmpty() ? how : how + "; its output was: " + last;
  }

  /** Returns the latest output of the process that was not a protocol message. */
  public String words() {
    return words.text();
  }

  /** The handler is called once when the process exits, even if it has already exited. */
  @Override
  public void setExceptionHandler(Consumer<Throwable> handler) {
    var _ = end.thenAccept(how -> handler.accept(new ProcessEnd(how, true)));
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
            return Mono.error(new ProcessEnd("its process was ended", false));
          }
        });
  }

  private void write(String line) {
    try {
      OutputStream in = process.getOutputStream();
      in.write(line.getBytes(StandardCharsets.UTF_8));
      in.flush();
    } catch (IOException e) {
      String how =
          end.copy()
              .completeOnTimeout(e.toString(), MOMENT.toMillis() * 3, TimeUnit.MILLISECONDS)
              .join();
      throw new ProcessEnd(how, false);
    }
  }

  @Override
  public Mono<Void> closeGracefully() {
    return Mono.fromRunnable(this::stop);
  }

  /** Stops the process and blocks until it and its descendants are killed. */
  private void stop() {
    List<ProcessHandle> family = process.descendants().toList();
    try {
      writer.execute(this::hangUp);
      writer.shutdown();
      if (!process.waitFor(GRACE.toMillis(), TimeUnit.MILLISECONDS)) {
        process.destroy();
        process.waitFor(GRACE.toMillis(), TimeUnit.MILLISECONDS);
      }
    } catch (RejectedExecutionException e) {
      LOG.debug("Process {} was already stopped.", process.pid());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      process.destroyForcibly();
      Leftovers.sweep(mark);
      family.forEach(ProcessHandle::destroyForcibly);
    }
  }

  private void hangUp() {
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

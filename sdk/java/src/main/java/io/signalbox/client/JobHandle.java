package io.signalbox.client;

import static io.signalbox.client.RetryingTransport.encode;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.client.SignalboxException.ConflictException;
import io.signalbox.client.SignalboxException.Problem;
import io.signalbox.client.SignalboxException.WorkFailedException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * One start of a job's work. If the work starts again, its completed calls are answered from the
 * journal. The handle is not closeable, because a job whose work throws must stay open.
 */
public final class JobHandle {
  /** A tool that the job may call, with the JSON Schema of its arguments. */
  public record Tool(String name, @Nullable String description, JsonNode inputSchema) {}

  /**
   * The result of a call.
   *
   * @param text the tool's own text
   * @param code the error code of a failed call
   * @param notes the gateway's remarks, for example that an approver has changed the arguments
   */
  public record Result(String text, boolean failed, @Nullable String code, List<String> notes) {
    /** Parses the text as JSON. Throws a {@link WorkFailedException} if the call has failed. */
    public <T> T as(Class<T> type) {
      if (failed) {
        throw new WorkFailedException(new Problem(502, code, text));
      }
      return ClientJson.parse(text, type);
    }
  }

  /** The start of each note, by the field of {@code _meta} that announces it. */
  private static final Map<String, String> NOTES =
      Map.of(
          "io.signalbox/editedArguments", "An approver changed the arguments of this call to: ",
          "io.signalbox/mayRepeat", "This call was made, and an equal call was made earlier",
          "io.signalbox/repeated", "This call was not made again.");

  private static final int INTERNAL_ERROR = -32603;

  private final RetryingTransport transport;
  private final String url;
  private final String process = UUID.randomUUID().toString();
  private final RunHandle run;

  JobHandle(RetryingTransport transport, String name, Object opening) {
    this.transport = transport;
    String replay = transport.replay();
    url = replay == null ? transport.url() + "/jobs/" + encode(name) : replay;
    JsonNode opened = replay == null ? send("PUT", url, opening) : send("GET", url, null);
    if (replay != null && !opened.at("/replay/of").isTextual()) {
      String detail = "The gateway did not confirm that " + url + " is a replay. Upgrade it.";
      throw new ConflictException(new Problem(409, "replay_not_confirmed", detail));
    }
    run = new RunHandle(transport, opened.path("id").asText());
  }

  /** Returns the base URL for an OpenAI client. */
  public String modelUrl() {
    return url + "/v1";
  }

  /** Returns the address for an MCP client. */
  public String mcpUrl() {
    return url + "/mcp";
  }

  /** Returns the headers for both clients, which hold the key and identify this start. */
  public Map<String, String> headers() {
    return Map.of("Authorization", "Bearer " + transport.key(), "Signalbox-Process", process);
  }

  /** Returns the run that records the job. */
  public RunHandle run() {
    return run;
  }

  public List<Tool> tools() {
    return List.of(ClientJson.convert(rpc("tools/list", Map.of()).path("tools"), Tool[].class));
  }

  /**
   * Calls a tool and waits for its result, also through an approval. The key names this step of the
   * job: an equal call with the same key gets the first result, in this process or a later one.
   */
  public Result call(String key, String tool, Object arguments) {
    var params =
        Map.of("name", tool, "arguments", arguments, "_meta", Map.of("io.signalbox/key", key));
    JsonNode result;
    do {
      result = rpc("tools/call", params); // The gateway holds each request for some seconds.
    } while (result.path("_meta").has("io.signalbox/pending"));
    List<String> texts = new ArrayList<>();
    List<String> notes = new ArrayList<>();
    for (String block : result.path("content").findValuesAsText("text")) {
      for (String line : block.split("\n", -1)) {
        (isNote(line, result.path("_meta")) ? notes : texts).add(line);
      }
    }
    String code = result.path("_meta").path("io.signalbox/code").textValue();
    return new Result(
        String.join("\n", texts), result.path("isError").asBoolean(), code, List.copyOf(notes));
  }

  private static boolean isNote(String line, JsonNode meta) {
    return NOTES.entrySet().stream()
        .anyMatch(it -> meta.has(it.getKey()) && line.startsWith(it.getValue()));
  }

  /** Ends the job, whose name cannot be used again. A replay is ended by its opener instead. */
  public void end() {
    if (transport.replay() == null) {
      send("DELETE", url, null);
    }
  }

  private JsonNode rpc(String method, Object params) {
    var request = Map.of("jsonrpc", "2.0", "id", 1, "method", method, "params", params);
    JsonNode reply = send("POST", mcpUrl(), request);
    if (reply.has("error")) {
      int status = reply.at("/error/code").asInt() == INTERNAL_ERROR ? 500 : 400;
      String code = reply.at("/error/data/code").textValue();
      throw SignalboxException.of(new Problem(status, code, reply.at("/error/message").asText()));
    }
    return reply.path("result");
  }

  private JsonNode send(String method, String address, @Nullable Object body) {
    var request = transport.prepare(method, URI.create(address), body);
    return transport.send(request.header("Signalbox-Process", process), JsonNode.class);
  }
}

package io.signalbox.http;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.jobs.JobService;
import io.signalbox.http.llm.ModelRequestService;
import io.signalbox.http.mcp.JobToolService;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.agent.SharedAgentServices;
import java.time.InstantSource;
import java.util.function.Predicate;

/**
 * The services of the API that the routes of extensions build on.
 *
 * @param hasAccess says whether the credential of an earlier request still has its permissions
 */
public record RouteContext(
    JobService jobs,
    ModelRequestService models,
    JobToolService tools,
    Predicate<ApiCall> hasAccess,
    InstantSource clock) {
  /** Returns the clients of the catalog, the runs and the views. */
  public ModuleClients modules() {
    return jobs.modules();
  }

  /** Returns the stores of conversations, memories and model calls. */
  public SharedAgentServices services() {
    return jobs.services();
  }
}

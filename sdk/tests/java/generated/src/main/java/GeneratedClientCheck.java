import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import org.openapitools.client.ApiClient;

/**
 * Exercises a generated client, and reports all failures. It finds operations by name, because each
 * new optional parameter changes their signatures. Bodies pass through the generated models.
 */
public class GeneratedClientCheck {
  private static final String WORKFLOW =
      """
      document: {dsl: '1.0.3', namespace: generated, name: ask, version: '1.0.0'}
      do: [a: {call: approval, with: {title: 'Ship?', approvers: ['role:admin']}}]
      """;

  private static final String URL = System.getenv("SIGNALBOX_URL");
  private static final List<String> failures = new ArrayList<>();
  private static ApiClient client = Connection.open(URL, System.getenv("SIGNALBOX_KEY"));

  public static void main(String[] args) throws Exception {
    String name = args[0];
    call("Workflows.deployWorkflow", WORKFLOW);
    String start = "{'workflow': {'namespace': 'generated', 'name': 'ask'}, 'id': '" + name + "'}";
    String run = call("Runs.startRun", start, null, "PT60S");
    find("input: (\\{})", run); // The client has not sent null for the input.
    String approval = find("(?s)waitingFor.*? id: (\\S+)", run);
    call("Approvals.getApproval", approval);
    find(
        "status: (approved)",
        call("Approvals.decideApproval", approval, "{'decision': 'approve'}"));
    find("(workflow.started)", call("Runs.history", name));
    call("Runs.getRun", name);
    call("Events.publishEvents", "{'specversion': '1.0', 'id': '1', 'source': 's', 'type': 't'}");
    call("Agents.putAgent", "one", "{'model': 'openai/m'}");
    call("Agents.putAgent", "two", "{'model': 'openai/m'}");
    find("(Line is clear)", call("Agents.sendMessage", "one", name, "{'content': 'Hello'}"));
    call("Agents.followSession", "one", name);
    call("Crews.putCrew", name, "{'process': 'round-robin', 'members': ['one', {'agent': 'two'}]}");
    call(
        "Tools.putTool",
        name,
        "{'kind': 'http', 'description': 'Reads.', 'risk': 'read', 'config': {'method': 'get', 'url': '"
            + URL
            + "'}}");
    call("Tools.callTool", "echo", "{'arguments': {'a': 'b'}}");
    call(
        "Guardrails.putGuardrail",
        name,
        "{'agents': ['two'], 'checks': [{'detector': 'card', 'on': ['input'], 'action': 'flag'}]}");
    call("Jobs.openJob", name);
    call("Jobs.endJob", name);
    for (String kind :
        List.of(
            "Workflows", "Runs", "Approvals", "Agents", "Crews", "Tools", "Guardrails", "Keys")) {
      call(kind + ".list" + kind);
    }

    // A key would have no permission if the client sent empty scopes.
    String key = call("Keys.createKey", "{'principal': 'service:generated', 'roles': ['admin']}");
    client = Connection.open(URL, find("secret: (\\S+)", key));
    call("Runs.getRun", name);

    failures.forEach(System.out::println);
    System.exit(failures.isEmpty() ? 0 : 1);
  }

  private static String call(String operation, String... given) {
    try {
      String[] names = operation.split("\\.");
      Class<?> api = Class.forName("org.openapitools.client.api." + names[0] + "Api");
      Method method =
          Arrays.stream(api.getMethods())
              .filter(it -> it.getName().equals(names[1]))
              .min(Comparator.comparingInt(Method::getParameterCount))
              .orElseThrow();
      Object[] arguments = new Object[method.getParameterCount()];
      for (int i = 0; i < given.length; i++) {
        Class<?> type = method.getParameterTypes()[i];
        arguments[i] =
            type == String.class
                ? given[i]
                : Connection.parse(client, given[i].replace('\'', '"'), type);
      }
      Object target = api.getConstructor(ApiClient.class).newInstance(client);
      return String.valueOf(method.invoke(target, arguments));
    } catch (Exception e) {
      Throwable cause = e instanceof InvocationTargetException ? e.getCause() : e;
      failures.add("%s: %.500s".formatted(operation, cause));
      return "";
    }
  }

  private static String find(String pattern, String text) {
    var match = Pattern.compile(pattern).matcher(text);
    if (match.find()) {
      return match.group(1);
    }
    failures.add("%s is not in: %.500s".formatted(pattern, text));
    return "missing";
  }
}

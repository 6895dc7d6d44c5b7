package io.signalbox.runtime.judge;

import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Rights;
import io.signalbox.protocol.access.RoleBook;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.tool.OwnTools;
import java.util.Optional;
import java.util.Set;

/**
 * Lets an agent use a tool only if the principal that started the run may use it. If that principal
 * acted on behalf of another, both need the permission. A workflow's own tasks are exempt, because
 * its author was allowed to deploy them.
 */
final class Permissions implements Step {
  @Override
  public Opinion judge(Question question) {
    Caller caller = question.run().startedBy();
    Optional<Set<String>> roles = caller.roles();
    boolean direct = question.run().workflow().namespace().equals(Origin.DIRECT);
    if (roles.isEmpty() || (question.asker() instanceof Question.Asker.Workflow && !direct)) {
      return Opinion.NONE;
    }
    if (question.definition().filter(OwnTools::carries).isPresent()) {
      return Opinion.NONE; // The receiver's own calls are checked against the same caller.
    }
    RoleBook book = question.rules().authority().roles();
    String permission = "tool:" + question.tool() + ":call";
    Rights rights = book.rights(book.rolesOf(caller.id(), roles.get()));
    if (!may(rights, question, permission, direct)) {
      return refuse(caller.id(), permission);
    }
    Optional<Caller.Behalf> behalf = caller.behalf();
    if (behalf.isPresent()
        && !may(
            book.rights(book.rolesOf(behalf.get().id(), behalf.get().roles())),
            question,
            permission,
            direct)) {
      return refuse(behalf.get().id(), permission);
    }
    return Opinion.NONE;
  }

  /** The gateway's built-in one-task workflows belong to none of the tenant's namespaces. */
  private static boolean may(Rights rights, Question question, String permission, boolean direct) {
    return direct
        ? rights.anywhere(permission)
        : rights.within(question.run().workflow().namespace(), permission);
  }

  private static Opinion refuse(String who, String permission) {
    return new Opinion.Refuse("permission:" + permission, who + " may not " + permission);
  }
}

/** REST routes for policies, budgets, guardrails, freezes and the audit log. */
@NullMarked
package io.signalbox.http.rest.governance;

import org.jspecify.annotations.NullMarked;

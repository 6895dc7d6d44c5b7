/** The built-in Jira Cloud tools (REST API v3). */
@NullMarked
package io.signalbox.agents.hands.jira;

import org.jspecify.annotations.NullMarked;

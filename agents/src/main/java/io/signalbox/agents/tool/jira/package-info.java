/** The built-in Jira Cloud tools (REST API v3). */
@NullMarked
package io.signalbox.agents.tool.jira;

import org.jspecify.annotations.NullMarked;

/** The built-in Slack tools (Web API). */
@NullMarked
package io.signalbox.agents.tool.slack;

import org.jspecify.annotations.NullMarked;

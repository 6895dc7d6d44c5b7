/** Delivers approval notifications through Slack, Microsoft Teams, email and webhooks. */
@NullMarked
package io.signalbox.agents.notify;

import org.jspecify.annotations.NullMarked;

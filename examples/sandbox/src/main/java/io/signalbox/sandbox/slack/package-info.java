/** Simulates the parts of Slack's Web API that post, update and read messages. */
@NullMarked
package io.signalbox.sandbox.slack;

import org.jspecify.annotations.NullMarked;

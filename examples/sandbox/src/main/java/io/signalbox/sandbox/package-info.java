/** A local simulation of GitHub, Jira and Slack, limited to their message formats and errors. */
@NullMarked
package io.signalbox.sandbox;

import org.jspecify.annotations.NullMarked;

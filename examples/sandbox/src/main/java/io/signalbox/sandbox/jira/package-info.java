/** Simulates the parts of Jira Cloud's REST API, version 3, that an issue's lifecycle needs. */
@NullMarked
package io.signalbox.sandbox.jira;

import org.jspecify.annotations.NullMarked;

/**
 * Plans against prompt injection: the effects that a task needs, fixed without sight of untrusted
 * content, and their comparison with the calls that an agent then requests.
 */
@NullMarked
package io.signalbox.analysis.plan;

import org.jspecify.annotations.NullMarked;
